import type { RolloutBed } from '../rollout/rollout-bed.ts'

/** What the status shows in the readings after a node has returned. It is first out of date. */
const REBUILD = [true, false, false]

/**
 * A storage system that must rebuild its replicas after each drain. Its time advances with each reading of a gate. So
 * a `settle` must be longer than any delay of the first reading: use the default, and skip time.
 */
export class Storage {
  /** Each cordon that has hit the storage during a rebuild. */
  readonly harms: string[] = []
  /** While this returns true, the status is bad, and no rebuild ends. */
  isBroken: (activity: string) => boolean | Promise<boolean> = () => false
  #left: boolean[] = []
  #isWhole = true

  constructor(bed: RolloutBed, writeStatus: (isHealthy: boolean) => Promise<unknown>) {
    bed.beforeStep = async (activity) => {
      const isBroken = await this.isBroken(activity)
      if (activity === 'cordonNodes' && !this.#isWhole) this.harms.push(`a cordon after ${bed.acts().at(-1)}`)
      if (activity.startsWith('drainNode')) [this.#left, this.#isWhole] = [[...REBUILD], false]
      if (activity !== 'readObjectGates') return
      this.#isWhole ||= !isBroken && this.#left.length === 0
      await writeStatus(!isBroken && (this.#left.shift() ?? true))
    }
  }

  get isWhole(): boolean {
    return this.#isWhole
  }
}
