import { type ArmAnswer, answer, refuse } from './arm-answer.ts'
import type { ArmCall } from './arm-calls.ts'
import type { ArmSettings } from './arm-settings.ts'
import type { ArmRefusal } from './arm-size-rules.ts'
import { imageVersionOf } from './scale-sets/scale-set-model.ts'
import type { ArmFields } from './scale-sets/scale-set-state.ts'

export const IMAGE_VERSIONS: readonly string[] = ['13.0.1', '13.0.2', '13.1.0', '13.2.0', '13.3.0', '1.30.1', '1.31.0']

/**
 * Source: VirtualMachineImages_Get, GalleryImageVersions_Get, SharedGalleryImageVersions_Get and
 * CommunityGalleryImageVersions_Get in the REST description. No recording shows these responses. The error of the
 * marketplace is from public reports.
 */
export function readImageVersion({ imageVersions, location }: ArmSettings, { call, name }: ArmCall): ArmAnswer {
  if (imageVersions.includes(name)) return answer(200, { name, location })
  return call === 'getMarketplaceImage'
    ? refuse(404, { code: 'NotFound', message: 'Artifact: VMImage was not found.' })
    : refuse(404, { code: 'ResourceNotFound', message: `The image version '${name}' was not found.` })
}

/** Sources: confidential-containers/cloud-api-adaptor#1709, and the errors in Microsoft's page on VM applications. */
export function imageRefusal(
  { imageVersions, location }: ArmSettings,
  wanted: ArmFields,
  existing: ArmFields,
): ArmRefusal | null {
  const image = { ...existing, ...wanted }
  const version = imageVersionOf(image)
  // A new scale set brings its own image.
  if (Object.keys(existing).length === 0 || [imageVersionOf(existing), ...imageVersions].includes(version)) return null
  const urn = [image.publisher, image.offer, image.sku, version].join(':')
  const error =
    'id' in image
      ? {
          code: 'GalleryImageNotFound',
          message: `The gallery image ${image.id} is not available in ${location} region.`,
        }
      : { code: 'PlatformImageNotFound', message: `The platform image '${urn}' is not available.` }
  return { status: 404, error: { ...error, target: 'imageReference' } }
}
