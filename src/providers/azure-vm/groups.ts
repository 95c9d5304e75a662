import { z } from 'zod'
import type { AzureClient } from '../azure/client.ts'
import { groupId, partsOf } from '../azure/ids.ts'
import type { AzureOptions } from '../azure/options.ts'
import { Remembered } from '../azure/remembered.ts'
import { availabilitySetAnswer, type PlacementGroup, placementGroupAnswer } from './schema.ts'

const SECONDS = 30

const setSizeAnswer = z.object({ name: z.string().nullish() })

export type AvailabilitySet = z.output<typeof availabilitySetAnswer> & {
  /** The VM sizes that this availability set supports, in lower case. */
  readonly sizes: readonly string[]
}

/** Reads proximity placement groups, availability sets and host groups from Azure, and caches the results. */
export class Groups {
  readonly #client: AzureClient
  readonly #options: AzureOptions
  readonly #placement = new Remembered<PlacementGroup | null>(SECONDS)
  readonly #sets = new Remembered<AvailabilitySet | null>(SECONDS)
  readonly #hosts = new Remembered<boolean>(SECONDS)

  constructor(client: AzureClient, options: AzureOptions) {
    this.#client = client
    this.#options = options
  }

  /** `name` is the name or the resource id of the group, as written in the spec. */
  placementGroup(name: string, signal: AbortSignal): Promise<PlacementGroup | null> {
    const { group, name: short } = partsOf(groupId(name, this.#options))
    return this.#placement.get(`${group}/${short}`, signal, (shared) => {
      const what = `read proximity placement group ${name}`
      return this.#client.find(what, placementGroupAnswer, shared, ({ proximityPlacementGroups }) =>
        proximityPlacementGroups.get(group, short),
      )
    })
  }

  /** `idOrName` is a resource id, or the name of an availability set in the cluster's resource group. */
  availabilitySet(idOrName: string, signal: AbortSignal): Promise<AvailabilitySet | null> {
    const isId = idOrName.startsWith('/')
    const { group, name } = isId ? partsOf(idOrName) : { group: this.#options.resourceGroup, name: idOrName }
    return this.#sets.get(`${group}/${name}`.toLowerCase(), signal, async (shared) => {
      const what = `read availability set ${name}`
      const set = await this.#client.find(what, availabilitySetAnswer, shared, ({ availabilitySets }) =>
        availabilitySets.get(group, name),
      )
      if (set === null) return null
      const sizes = await this.#client.list(what, setSizeAnswer, shared, ({ availabilitySets }) =>
        availabilitySets.listAvailableSizes(group, name),
      )
      return { ...set, sizes: sizes.map((size) => (size.name ?? '').toLowerCase()) }
    })
  }

  /** Checks whether a group of dedicated hosts with this name exists. */
  hostGroup(name: string, signal: AbortSignal): Promise<boolean> {
    return this.#hosts.get(name.toLowerCase(), signal, async (shared) => {
      const what = `read host group ${name}`
      const found = await this.#client.find(what, z.unknown(), shared, ({ dedicatedHostGroups }) =>
        dedicatedHostGroups.get(this.#options.resourceGroup, name),
      )
      return found !== null
    })
  }
}
