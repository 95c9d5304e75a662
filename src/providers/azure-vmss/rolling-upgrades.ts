import { inParallel } from '../../ports/in-parallel.ts'
import type { Freshness } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { RateLimit } from '../azure/rate-limit.ts'
import { SharedRead } from '../azure/shared-read.ts'
import type { ScaleSets } from './scale-sets.ts'
import { isFlexible, rollingUpgradeAnswer, type ScaleSet } from './schema.ts'

/** Nodes that are deleted together share a read: one begins at most every 2 seconds. */
const READS = { burst: 2, perRefill: 30 }
/** "No upgrade" counts for 20 seconds, except in the last check before a machine stops. */
const TRUSTED_PER_REFILL = 3
const SCALE_SETS_AT_ONCE = 16

/** Finds the scale sets whose instances Azure itself replaces or restarts. Each read uses the limit of a scale set. */
export class RollingUpgrades {
  readonly #client: AzureClient
  readonly #scaleSets: ScaleSets
  readonly #read: SharedRead<string[]>
  #lastRead: readonly ScaleSet[] = []
  #noneUntil = 0

  constructor(client: AzureClient, scaleSets: ScaleSets) {
    this.#client = client
    this.#scaleSets = scaleSets
    const { refillMs, resources } = client.pace
    const spacing = new RateLimit(READS.burst, (READS.perRefill * 1000) / refillMs)
    const turn = async (signal: AbortSignal): Promise<void> => {
      await spacing.turn(signal)
      for (const { id } of this.#lastRead) await resources.untilFree(id, signal)
    }
    this.#read = new SharedRead((signal) => this.#readNow(signal), { turn })
  }

  /** Returns the names of the scale sets. */
  async running(freshness: Freshness, signal: AbortSignal): Promise<string[]> {
    return freshness !== 'now' && performance.now() < this.#noneUntil ? [] : this.#read.get(signal)
  }

  async #readNow(signal: AbortSignal): Promise<string[]> {
    const until = performance.now() + this.#client.pace.refillMs / TRUSTED_PER_REFILL
    // A Flexible scale set needs the upgrade policy Rolling or automatic OS upgrades for this. noderoll refuses both.
    const uniform = (await this.#scaleSets.list('recent', signal)).filter((one) => !isFlexible(one))
    this.#lastRead = uniform
    const upgraded = await inParallel(uniform, SCALE_SETS_AT_ONCE, (one) => this.#isUpgraded(one, signal))
    const names = uniform.filter((_, at) => upgraded[at]).map(({ name }) => name)
    this.#noneUntil = names.length === 0 ? until : 0
    return names
  }

  async #isUpgraded({ name }: ScaleSet, signal: AbortSignal): Promise<boolean> {
    const what = `read the rolling upgrade of scale set ${name}`
    const latest = await this.#client.find(what, rollingUpgradeAnswer, signal, (compute) =>
      compute.virtualMachineScaleSetRollingUpgrades.getLatest(this.#client.resourceGroup, name),
    )
    return latest?.runningStatus?.code === 'RollingForward'
  }
}
