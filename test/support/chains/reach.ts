import type { RolloutBed } from '../rollout/rollout-bed.ts'
import type { ChainPool, Version } from './chain-pool.ts'

/** Records how far a change has come, from the machines alone. */
export class Reach {
  /** The first machines that have stopped, restarted or gone since. */
  readonly touched = new Set<string>()
  /** The highest `count` so far. It includes spares that a cleanup has deleted. */
  peak = 0
  readonly #bed: RolloutBed
  readonly #pool: ChainPool
  readonly #firstRuns: ReadonlyMap<string, unknown>

  constructor(bed: RolloutBed, pool: ChainPool) {
    this.#bed = bed
    this.#pool = pool
    this.#firstRuns = new Map(this.machines().map((name) => [name, pool.runOf(name)]))
  }

  get hasBegun(): boolean {
    return this.peak > 0
  }

  machines(): string[] {
    const { cloud, name } = this.#bed.cluster
    return cloud.machinesOf(name).map((machine) => machine.name)
  }

  with(version: Version): string[] {
    return this.machines().filter((name) => this.#pool.versionOf(name) === version)
  }

  /** A spare counts from its creation, and its predecessor does not count again. */
  count(): number {
    return Math.max(this.touched.size, this.with('new').length)
  }

  look(): void {
    const now = this.machines()
    for (const [name, run] of this.#firstRuns)
      if (!now.includes(name) || this.#pool.runOf(name) !== run) this.touched.add(name)
    this.peak = Math.max(this.peak, this.count())
  }

  toString(): string {
    const versions = this.machines().map((name) => `${name} ${this.#pool.versionOf(name)}`)
    return `${versions.join(', ')}; touched: ${[...this.touched].join(', ') || 'none'}`
  }
}
