import { PortError } from '../../ports/errors.ts'
import type { AzureClient } from './client.ts'
import { Remembered } from './remembered.ts'
import { skuAnswer, usageAnswer } from './schema.ts'
import { type Size, sizeOf } from './sizes.ts'

/** How long noderoll caches the list of VM sizes. It is several megabytes, and changes only with new hardware. */
const SIZES_SECONDS = 600
const USAGES_SECONDS = 15
const ASK_AGAIN_MS = 30_000

/** Used and allowed cores, by the name of the quota in lower case. A quota is for a VM family or a whole region. */
export type Quotas = ReadonlyMap<string, { readonly used: number; readonly limit: number }>

/** The VM sizes and quotas of a subscription in each region. */
export class Region {
  readonly #client: AzureClient
  readonly #sizes = new Remembered<ReadonlyMap<string, Size>>(SIZES_SECONDS)
  readonly #quotas = new Remembered<Quotas>(USAGES_SECONDS)
  /** After an error, `sizeIfKnown` sends no request before this time (monotonic milliseconds). */
  #askAgainAtMs = 0

  constructor(client: AzureClient) {
    this.#client = client
  }

  async size(location: string, name: string, signal: AbortSignal): Promise<Size | undefined> {
    return (await this.sizes(location, signal)).get(name.toLowerCase())
  }

  /** Returns undefined if the size does not exist, or if Azure cannot return the list of sizes at the moment. */
  async sizeIfKnown(location: string, name: string, signal: AbortSignal): Promise<Size | undefined> {
    if (performance.now() < this.#askAgainAtMs) return undefined
    try {
      return await this.size(location, name, signal)
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof PortError)) throw error
      this.#askAgainAtMs = performance.now() + ASK_AGAIN_MS
      return undefined
    }
  }

  /** Returns the VM sizes of a region, by name in lower case. */
  sizes(location: string, signal: AbortSignal): Promise<ReadonlyMap<string, Size>> {
    return this.#sizes.get(location.toLowerCase(), signal, async (shared) => {
      const filter = `location eq '${location}'`
      const what = `list the VM sizes in ${location}`
      const skus = await this.#client.list(what, skuAnswer, shared, ({ resourceSkus }) => resourceSkus.list({ filter }))
      const sizes = skus.filter((sku) => sku.resourceType === 'virtualMachines').map((sku) => sizeOf(sku, location))
      return new Map(sizes.map((size) => [size.name.toLowerCase(), size]))
    })
  }

  quotas(location: string, signal: AbortSignal): Promise<Quotas> {
    return this.#quotas.get(location.toLowerCase(), signal, async (shared) => {
      const what = `read the quotas in ${location}`
      const usages = await this.#client.list(what, usageAnswer, shared, ({ usage }) => usage.list(location))
      return new Map(
        usages.map((one) => [(one.name.value ?? '').toLowerCase(), { used: one.currentValue, limit: one.limit }]),
      )
    })
  }
}
