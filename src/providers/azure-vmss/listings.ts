import { inParallel } from '../../ports/in-parallel.ts'
import type { Freshness } from '../../ports/machines.ts'
import type { Pace } from '../azure/pace.ts'
import { SharedRead } from '../azure/shared-read.ts'
import { type Instances, instancesPathOf } from './instances.ts'
import type { ScaleSets } from './scale-sets.ts'
import { type Instance, isFlexible, type ScaleSet } from './schema.ts'

export interface Listed {
  readonly scaleSet: ScaleSet
  readonly instances: readonly Instance[]
}

const SCALE_SETS_AT_ONCE = 16

/** Lists all scale sets with their instances. Steps that ask at the same time share the requests. */
export class Listings {
  readonly #pace: Pace
  readonly #scaleSets: ScaleSets
  readonly #instances: Instances
  readonly #reads: Readonly<Record<Freshness, SharedRead<Listed[]>>>
  #last: readonly Listed[] = []

  constructor(pace: Pace, scaleSets: ScaleSets, instances: Instances) {
    this.#pace = pace
    this.#scaleSets = scaleSets
    this.#instances = instances
    this.#reads = {
      now: new SharedRead((signal) => this.#now(signal), { turn: (signal) => this.#turn(signal) }),
      seconds: new SharedRead((signal) => this.#fromLastList('seconds', signal)),
      recent: new SharedRead((signal) => this.#fromLastList('recent', signal)),
    }
  }

  async get(freshness: Freshness, signal: AbortSignal): Promise<readonly Listed[]> {
    this.#last = await this.#reads[freshness].get(signal)
    return this.#last
  }

  /** True while a new list must wait for the limit of a scale set. */
  isDelayed(): boolean {
    return this.#last.some(({ scaleSet }) => !this.#pace.resources.isFree(instancesPathOf(scaleSet)))
  }

  /** Waits before the list begins, so that more callers share it, and all its parts are equally recent. */
  async #turn(signal: AbortSignal): Promise<void> {
    const { resources, lists } = this.#pace
    for (const { scaleSet } of this.#last)
      await (isFlexible(scaleSet) ? lists.turn(signal) : resources.untilFree(instancesPathOf(scaleSet), signal))
  }

  async #now(signal: AbortSignal): Promise<Listed[]> {
    return inParallel(await this.#scaleSets.list('now', signal), SCALE_SETS_AT_ONCE, async (scaleSet) => ({
      scaleSet,
      instances: await this.#instances.list(scaleSet, signal),
    }))
  }

  async #fromLastList(freshness: Freshness, signal: AbortSignal): Promise<Listed[]> {
    const found: Listed[] = []
    for (const scaleSet of await this.#scaleSets.list('recent', signal)) {
      const instances = await this.#instances.fromLastList(scaleSet, freshness, signal)
      if (instances === null) return this.#reads.now.get(signal)
      found.push({ scaleSet, instances })
    }
    return found
  }
}
