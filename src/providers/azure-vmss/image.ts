import type { Difference } from '../../core/model/difference.ts'
import type { StorageProfile } from './schema.ts'

export type ImageReference = NonNullable<StorageProfile>['imageReference']

interface Image {
  /** The image without its version, in lower case: a resource id, or `publisher:offer:sku`. */
  readonly name: string
  /** Null if the version is unknown, for example because the model contains `latest`. */
  readonly version: string | null
}

/**
 * Returns how the image of an instance differs from the image in the model. Returns null if no difference is known.
 * noderoll cannot compare the versions if the model contains `latest`.
 */
export function imageDifference(instance: ImageReference, model: ImageReference): Difference | null {
  const has = imageOf(instance)
  const wants = imageOf(model)
  if (has === null || wants === null) return null
  if (has.name !== wants.name) return { kind: 'imageVersion', has: sayImage(has), wants: sayImage(wants) }
  if (has.version === null || wants.version === null || has.version === wants.version) return null
  return { kind: 'imageVersion', has: has.version, wants: wants.version }
}

export function versionOf(reference: ImageReference): string | null {
  return imageOf(reference)?.version ?? null
}

/** True if both are the same image, in any version. */
export function isSameImage(one: ImageReference, other: ImageReference): boolean {
  return imageOf(one)?.name === imageOf(other)?.name
}

/** Returns why noderoll cannot write this version to a model with this image. */
export function versionRefusals(reference: ImageReference, version: string): string[] {
  if (isLatest(version))
    return [`imageVersion is ${version}, so noderoll cannot compare it with the instances; write the exact version`]
  if (!/^\d+(\.\d+)+$/.test(version))
    return [`imageVersion ${version} is not a valid version of an Azure image; write numbers such as 1.31.0`]
  if (reference && !/\/Microsoft\.Compute\/images\//i.test(reference.id ?? '')) return []
  return [
    'the image of the scale set has no versions, because it is not from a gallery or the marketplace; remove imageVersion, and change the image in the model',
  ]
}

function isLatest(version: string): boolean {
  return version.toLowerCase() === 'latest'
}

/** Returns the same image with another version, in Azure's format. Without a version, returns it unchanged. */
export function withVersion(reference: NonNullable<ImageReference>, version?: string | null): object {
  const { exactVersion: _, ...image } = reference
  if (!version) return image
  const replaced = (id: string) => `${id.split(/\/versions\//i)[0]}/versions/${version}`
  for (const key of ['id', 'sharedGalleryImageId', 'communityGalleryImageId'] as const)
    if (image[key]) return { [key]: replaced(image[key]) }
  return { ...image, version }
}

function imageOf(reference: ImageReference): Image | null {
  if (!reference) return null
  const { publisher, offer, sku, exactVersion } = reference
  const id = reference.id ?? reference.sharedGalleryImageId ?? reference.communityGalleryImageId
  const [name = '', version] = id
    ? id.toLowerCase().split('/versions/')
    : [[publisher, offer, sku].join(':').toLowerCase(), reference.version]
  const known = exactVersion ?? version ?? 'latest'
  return { name, version: isLatest(known) ? null : known }
}

/** Returns the name and version of an image, without the path of its gallery. */
function sayImage({ name, version }: Image): string {
  return `${name.split('/').at(-1)} ${version ?? 'latest'}`
}
