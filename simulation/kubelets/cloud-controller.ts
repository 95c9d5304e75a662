import type { CloudState, SimulatedMachine } from '../cloud/cloud-state.ts'

/**
 * Decides when the Node of a deleted machine goes. Azure's cloud controller manager looks a machine up in a cache that
 * it renews after 600 s. Source: `VMSSVirtualMachinesCacheTTLDefaultInSeconds` in kubernetes-sigs/cloud-provider-azure.
 */
export class CloudController {
  readonly #cacheMs: number
  readonly #timers = new Map<SimulatedMachine, NodeJS.Timeout>()
  readonly #forgotten = new Set<SimulatedMachine>()

  constructor(cacheMs: number) {
    this.#cacheMs = cacheMs
  }

  /** If the answer will change later, calls `wake` at that time. */
  mustDeleteNode(machine: SimulatedMachine, { machines }: CloudState, wake: () => void): boolean {
    if (!machine.nodeEndsWithMachine || machines[machine.id] !== undefined) return false
    if (this.#cacheMs === 0 || this.#forgotten.has(machine)) return true
    const forget = (): void => {
      this.#forgotten.add(machine)
      wake()
    }
    if (!this.#timers.has(machine)) this.#timers.set(machine, setTimeout(forget, this.#cacheMs))
    return false
  }

  close(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer)
  }
}

/** The longest time for which Azure keeps the Node of a deleted instance. */
export const AZURE_CACHE_MS = 600_000
