import type { z } from 'zod'
import { PortError } from '../../ports/errors.ts'
import type { Freshness } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { understood } from '../azure/schema.ts'
import { SharedRead } from '../azure/shared-read.ts'
import { hasTag } from '../azure/tags.ts'
import type { AzureVmssOptions } from './options.ts'
import { anyScaleSetAnswer, isFlexible, type ScaleSet, scaleSetAnswer } from './schema.ts'

type AnyScaleSet = z.output<typeof anyScaleSetAnswer>
type Selectable = Pick<AnyScaleSet, 'name' | 'tags'>

/** A list of the scale sets is recent for 5 seconds. */
const RECENT_PER_REFILL = 12

/** Reads the scale sets that the spec selects. */
export class ScaleSets {
  readonly #client: AzureClient
  readonly #options: AzureVmssOptions
  readonly #all: SharedRead<AnyScaleSet[]>
  /** The last list, and the start of its read in monotonic milliseconds. */
  #last: { readonly all: AnyScaleSet[]; readonly at: number } | null = null
  #changedAt = 0

  constructor(client: AzureClient, options: AzureVmssOptions) {
    this.#client = client
    this.#options = options
    const { resourceGroup } = options
    const read = async (signal: AbortSignal): Promise<AnyScaleSet[]> => {
      const at = performance.now()
      const all = await client.list(`list the scale sets of ${resourceGroup}`, anyScaleSetAnswer, signal, (compute) =>
        compute.virtualMachineScaleSets.list(resourceGroup),
      )
      this.#last = { all, at }
      return all
    }
    this.#all = new SharedRead(read, client.pace.lists)
  }

  /** Beside Uniform scale sets, a Flexible one counts only if the spec names it. It often holds the control plane. */
  async list(freshness: Freshness, signal: AbortSignal): Promise<ScaleSet[]> {
    const { resourceGroup, scaleSets = [] } = this.#options
    const all = await this.#listAll(freshness, signal)
    const missing = scaleSets.filter((name) => !all.some((one) => isNamed(one, name)))
    if (missing.length > 0) {
      const why = `resource group ${resourceGroup} has no scale set ${missing.join(', ')}`
      throw new PortError('refused', `${why}; correct machines.scaleSets`)
    }
    const ours = all.filter((one) => this.#isOurs(one))
    const uniform = ours.filter((one) => !isFlexible(one))
    return (scaleSets.length > 0 || uniform.length === 0 ? ours : uniform).map(withModel)
  }

  /** Like `get`, but does not use the read limit of the scale set, which all its instances would have to share. */
  async fromList(name: string, freshness: Freshness, signal: AbortSignal): Promise<ScaleSet | null> {
    const found = (await this.#listAll(freshness, signal)).find((one) => isNamed(one, name) && this.#isOurs(one))
    return found === undefined ? null : withModel(found)
  }

  /** Returns null if the scale set does not exist, or if the spec does not select it. */
  async get(name: string, signal: AbortSignal): Promise<ScaleSet | null> {
    const what = `read scale set ${name}`
    const found = await this.#client.find(what, scaleSetAnswer, signal, ({ virtualMachineScaleSets }) =>
      virtualMachineScaleSets.get(this.#options.resourceGroup, name),
    )
    return found !== null && this.#isOurs(found) ? found : null
  }

  /** Like `get`, but never queues for the read limit of the scale set if the list has the same data. */
  async current(name: string, signal: AbortSignal): Promise<ScaleSet | null> {
    const known = this.#last?.all.find((one) => isNamed(one, name))
    const isScarce = known?.id && known.etag && !this.#client.pace.resources.hasSpare(known.id)
    return (isScarce ? await this.fromList(name, 'now', signal) : null) ?? this.get(name, signal)
  }

  /** Call this when a scale set may have changed. No earlier list is then recent. */
  noteChange(): void {
    this.#changedAt = performance.now()
  }

  async #listAll(freshness: Freshness, signal: AbortSignal): Promise<AnyScaleSet[]> {
    const oldest = Math.max(this.#changedAt, performance.now() - this.#client.pace.refillMs / RECENT_PER_REFILL)
    const last = freshness === 'recent' ? this.#last : null
    return last !== null && last.at > oldest ? last.all : this.#all.get(signal)
  }

  #isOurs(one: Selectable): boolean {
    const { scaleSets, tag } = this.#options
    return (scaleSets?.some((name) => isNamed(one, name)) ?? true) && hasTag(one.tags, tag)
  }
}

function withModel(one: AnyScaleSet): ScaleSet {
  if (isFlexible(one) && !one.virtualMachineProfile) {
    const why = `scale set ${one.name} has no model, so Azure cannot create instances for it`
    throw new PortError(
      'refused',
      `${why}; name only other scale sets in machines.scaleSets, or set machines.provider to azure-vm`,
    )
  }
  return understood(`read scale set ${one.name}`, scaleSetAnswer, one)
}

function isNamed(one: Selectable, name: string): boolean {
  return one.name.toLowerCase() === name.toLowerCase()
}
