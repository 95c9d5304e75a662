import { inParallel } from '../../ports/in-parallel.ts'
import type { Freshness } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { operationOf, powerOf } from '../azure/state.ts'
import { idOf, KnownInstances } from './known-instances.ts'
import { flexibleInstanceAnswer, type Instance, instanceAnswer, isFlexible, type ScaleSet } from './schema.ts'

const WITH_POWER = { expand: 'instanceView' } as const
/** If more instances may have changed, noderoll lists all of them. */
const MOST_SINGLE_READS = 150
const READS_AT_ONCE = 16

/** Reads the instances of scale sets, with their power states. */
export class Instances {
  readonly #client: AzureClient
  /** By the name of the scale set in lower case. */
  readonly #known = new Map<string, KnownInstances>()

  constructor(client: AzureClient) {
    this.#client = client
  }

  async list(scaleSet: ScaleSet, signal: AbortSignal): Promise<Instance[]> {
    const at = performance.now()
    const found = await this.#list(scaleSet, signal)
    this.#knownIn(scaleSet.name).noteList(scaleSet, found, at)
    return found
  }

  /** Returns the last list, after a read of each instance that may be changing. Returns null if a new list is needed. */
  async fromLastList(scaleSet: ScaleSet, freshness: Freshness, signal: AbortSignal): Promise<Instance[] | null> {
    const known = this.#knownIn(scaleSet.name)
    if (!known.fits(scaleSet, freshness)) return null
    const { resources } = this.#client.pace
    const isDue = (one: Instance): boolean =>
      known.isChanged(one) || (!isSettled(one) && resources.isWorthReading(one.id, known.readAt(idOf(one))))
    const due = known.all().filter(isDue)
    const isListQuicker = due.some(({ id }) => !resources.isFree(id)) && resources.isFree(instancesPathOf(scaleSet))
    if (isListQuicker || due.length > MOST_SINGLE_READS) return null
    await inParallel(due, READS_AT_ONCE, (one) => this.get(scaleSet, idOf(one), signal))
    return known.explains(scaleSet) ? known.all() : null
  }

  async get(scaleSet: ScaleSet, id: string, signal: AbortSignal): Promise<Instance | null> {
    const at = performance.now()
    const found = await this.#get(scaleSet, id, signal)
    this.#knownIn(scaleSet.name).noteOne(id, found, at)
    return found
  }

  noteChange(scaleSet: string, id: string): void {
    this.#knownIn(scaleSet).noteChange(id)
  }

  #knownIn(scaleSet: string): KnownInstances {
    const known = this.#known.getOrInsertComputed(
      scaleSet.toLowerCase(),
      () => new KnownInstances(this.#client.pace.refillMs),
    )
    return known
  }

  #list(scaleSet: ScaleSet, signal: AbortSignal): Promise<Instance[]> {
    const { resourceGroup } = this.#client
    const what = `list the instances of scale set ${scaleSet.name}`
    if (isFlexible(scaleSet))
      return this.#client.list(what, flexibleInstanceAnswer, signal, ({ virtualMachines }) =>
        virtualMachines.list(resourceGroup, {
          ...WITH_POWER,
          filter: `'virtualMachineScaleSet/id' eq '${scaleSet.id}'`,
        }),
      )
    return this.#client.list(what, instanceAnswer, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs.list(resourceGroup, scaleSet.name, WITH_POWER),
    )
  }

  async #get(scaleSet: ScaleSet, id: string, signal: AbortSignal): Promise<Instance | null> {
    const { resourceGroup } = this.#client
    const what = `read instance ${scaleSet.name}/${id}`
    if (isFlexible(scaleSet)) {
      const vm = await this.#client.find(what, flexibleInstanceAnswer, signal, ({ virtualMachines }) =>
        virtualMachines.get(resourceGroup, id, WITH_POWER),
      )
      return vm?.virtualMachineScaleSet?.id?.toLowerCase() === scaleSet.id.toLowerCase() ? vm : null
    }
    if (!/^\d+$/.test(id)) return null
    return this.#client.find(what, instanceAnswer, signal, ({ virtualMachineScaleSetVMs }) =>
      virtualMachineScaleSetVMs.get(resourceGroup, scaleSet.name, id, WITH_POWER),
    )
  }
}

export function instancesPathOf({ id }: ScaleSet): string {
  return `${id}/virtualMachines`
}

function isSettled(instance: Instance): boolean {
  return operationOf(instance) === null && powerOf(instance) === 'running'
}
