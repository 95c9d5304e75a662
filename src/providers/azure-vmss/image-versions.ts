import { z } from 'zod'
import { PortError } from '../../ports/errors.ts'
import type { MachineChange } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { errorCodeOf } from '../azure/errors.ts'
import { getJson } from '../azure/get-json.ts'
import { Remembered } from '../azure/remembered.ts'
import { type ImageReference, versionOf, versionRefusals } from './image.ts'
import type { ScaleSet } from './schema.ts'

/** Long enough for all instances of one plan. A version that is published now must count soon. */
const REMEMBERED_SECONDS = 5
const GALLERY_API = 'api-version=2024-03-03'
const MARKETPLACE_API = 'api-version=2024-07-01'

type Lookup = { readonly kind: 'found' | 'missing' } | { readonly kind: 'unknown'; readonly why: string }

interface ImageCheck {
  readonly refusals: readonly string[]
  readonly warnings: readonly string[]
}

const PASSED: ImageCheck = { refusals: [], warnings: [] }

/** Checks that an image version exists, before noderoll writes it to a model. */
export class ImageVersions {
  readonly #client: AzureClient
  readonly #endpoint: string
  readonly #subscriptionId: string
  readonly #lookups = new Remembered<Lookup>(REMEMBERED_SECONDS)

  constructor(client: AzureClient, endpoint: string, subscriptionId: string) {
    this.#client = client
    this.#endpoint = endpoint.replace(/\/$/, '')
    this.#subscriptionId = subscriptionId
  }

  async check(
    { machine, wants, strategy }: MachineChange,
    scaleSet: ScaleSet,
    signal: AbortSignal,
  ): Promise<ImageCheck> {
    const { name, location, virtualMachineProfile } = scaleSet
    const image = virtualMachineProfile?.storageProfile?.imageReference
    const { imageVersion: version } = wants
    if (!image || version === undefined || version === versionOf(image) || strategy === 'powerCycle') return PASSED
    if (versionRefusals(image, version).length > 0) return PASSED
    const lookUp = (one: string): Promise<Lookup> => this.#lookUp(this.#pathOf(image, one, location), signal)
    const wanted = await lookUp(version)
    if (wanted.kind === 'found') return PASSED
    // Azure also answers "not found" for images that it only hides, such as the preview of an offer.
    const present = versionOf(image) ?? machine.group?.imageVersion
    if (wanted.kind === 'missing' && present !== undefined && (await lookUp(present)).kind === 'found') {
      const why = `the image of scale set ${name} has no version ${version}; correct imageVersion, or publish this version first`
      return { ...PASSED, refusals: [why] }
    }
    const why = wanted.kind === 'unknown' ? wanted.why : 'Azure shows neither this version nor the present one'
    return {
      ...PASSED,
      warnings: [`noderoll could not check that the image of scale set ${name} has the version ${version}; ${why}`],
    }
  }

  /** A gallery can be in another subscription, which the SDK's client cannot address. */
  #pathOf(image: NonNullable<ImageReference>, version: string, location: string): string {
    const region = `/subscriptions/${this.#subscriptionId}/providers/Microsoft.Compute/locations/${location}`
    const shared = image.sharedGalleryImageId ?? image.communityGalleryImageId
    const id = image.id ?? (shared && `${region}${shared}`)
    if (id) return `${id.split(/\/versions\//i)[0]}/versions/${version}?${GALLERY_API}`
    const { publisher, offer, sku } = image
    return `${region}/publishers/${publisher}/artifacttypes/vmimage/offers/${offer}/skus/${sku}/versions/${version}?${MARKETPLACE_API}`
  }

  #lookUp(path: string, signal: AbortSignal): Promise<Lookup> {
    return this.#lookups.get(path, signal, async (shared) => {
      try {
        const found = await this.#client.find('read an image version', z.object({}), shared, ({ pipeline }) =>
          getJson(this.#endpoint + path, pipeline),
        )
        return { kind: found === null ? 'missing' : 'found' }
      } catch (error) {
        if (!(error instanceof PortError) || error.kind !== 'refused') throw error
        const isDenied = errorCodeOf(error) === 'AuthorizationFailed'
        return { kind: 'unknown', why: isDenied ? sayPermission(path) : error.message }
      }
    })
  }
}

/** Types and names alternate in the path of a resource. Its permission has only the types. */
function sayPermission(path: string): string {
  const segments = path.split(/\/Microsoft\.Compute\//i)[1]?.split('/') ?? []
  const scope = /\/resourceGroups\//i.test(path) ? 'gallery' : 'subscription'
  return `allow Microsoft.Compute/${segments.filter((_, at) => at % 2 === 0).join('/')}/read on the ${scope}`
}
