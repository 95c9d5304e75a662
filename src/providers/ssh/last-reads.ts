import type { HostStamp } from '../../core/hosts/kept-reads.ts'
import type { FoundHost } from './hosts.ts'

interface LastRead {
  readonly found: FoundHost
  /** Missing if no rollout has listed the host. */
  readonly stamp: HostStamp | undefined
  readonly turn: number
}

/** The latest read of each host, by its name. */
export class LastReads {
  readonly #reads = new Map<string, LastRead>()
  #turns = 0

  of(name: string): LastRead | undefined {
    return this.#reads.get(name)
  }

  /** Without a new stamp, the old one stays, because it is also older than this read. */
  async keep(name: string, read: () => Promise<FoundHost>, stamp = this.of(name)?.stamp): Promise<FoundHost> {
    const turn = ++this.#turns
    const found = await read()
    // A slow read must not replace one that began later.
    if (turn > (this.of(name)?.turn ?? 0)) this.#reads.set(name, { found, stamp, turn })
    return found
  }

  forget(name: string): void {
    this.#reads.delete(name)
  }
}
