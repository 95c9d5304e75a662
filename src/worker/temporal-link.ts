import { isDeepStrictEqual } from 'node:util'
import { type NativeConnection, Runtime, type Worker } from '@temporalio/worker'
import { pause } from '../activities/run/wait.ts'
import type { ConnectionSettings } from '../client/connection-settings.ts'
import { NoderollError } from '../client/noderoll-error.ts'
import { sayProblems } from '../spec/say-problems.ts'
import type { WorkerConfig } from './config.ts'
import { connect, probe } from './connect.ts'
import { givesUp, type Trouble } from './giving-up.ts'

const CHECK_MS = 5_000

/** The connection of a worker process. It takes up renewed certificates and keys, and knows when to give up. */
export class TemporalLink {
  readonly #config: WorkerConfig
  readonly #stopped: AbortSignal
  #settings: ConnectionSettings
  #trouble: { readonly kind: Trouble['kind']; readonly sinceMs: number } | null = null
  #lastWarning = ''
  /** Steps that began before a renewal still use this connection. */
  #previous: NativeConnection | undefined

  constructor(config: WorkerConfig, stopped: AbortSignal) {
    this.#config = config
    this.#stopped = stopped
    this.#settings = config.connection
  }

  /** Connects, and creates the worker. Returns null if the process must stop first. */
  async open(create: (connection: NativeConnection) => Promise<Worker>): Promise<Worker | null> {
    while (!this.#stopped.aborted) {
      let connection: NativeConnection | undefined
      try {
        this.#settings = this.#readSettings()
        connection = await connect(this.#settings)
        const worker = await create(connection)
        this.#trouble = null
        return worker
      } catch (error) {
        await connection?.close().catch(() => undefined)
        this.#endure(error, false)
        await pause(CHECK_MS, this.#stopped)
      }
    }
    return null
  }

  /** Checks the connection until the process stops. Throws if the worker can no longer work. */
  async keep(worker: Worker): Promise<void> {
    while (!this.#stopped.aborted) {
      await pause(CHECK_MS, this.#stopped)
      if (worker.getState() === 'RUNNING') await this.#check(worker)
    }
  }

  async #check(worker: Worker): Promise<void> {
    const settings = this.#readSettings()
    const isRenewed = !isDeepStrictEqual(settings.connectionOptions, this.#settings.connectionOptions)
    const works = await probe(connectionOf(worker), settings, CHECK_MS).then(
      () => true,
      () => false,
    )
    if (works) this.#trouble = null
    if (works && !isRenewed) return
    try {
      const next = await connect(settings)
      this.#trouble = null
      // The SDK repairs a connection with the same settings by itself.
      if (!isRenewed || worker.getState() !== 'RUNNING') return await next.close()
      const unused = this.#previous
      this.#previous = connectionOf(worker)
      worker.connection = next
      this.#settings = settings
      Runtime.instance().logger.info('Connected to Temporal with the renewed credentials')
      await unused?.close()
    } catch (error) {
      if (works) this.#warn('Could not use the renewed credentials; keeping the old ones', String(error))
      else this.#endure(error, true)
    }
  }

  /** Takes only the credentials. Another address or namespace needs another worker. */
  #readSettings(): ConnectionSettings {
    const read = this.#config.readConnection()
    if (!read.ok) this.#warn('Could not read the credentials again; keeping the old ones', sayProblems(read.problems))
    if (!read.ok || read.value.address.value !== this.#settings.address.value) return this.#settings
    return { ...this.#settings, connectionOptions: read.value.connectionOptions }
  }

  #endure(error: unknown, hasStarted: boolean): void {
    if (!(error instanceof NoderollError) || (error.kind !== 'denied' && error.kind !== 'unreachable')) throw error
    const kind = error.kind === 'denied' ? 'denied' : 'silent'
    if (this.#trouble?.kind !== kind) {
      this.#trouble = { kind, sinceMs: performance.now() }
      this.#lastWarning = ''
    }
    const forMs = performance.now() - this.#trouble.sinceMs
    if (givesUp({ kind, forMs, hasStarted, isSupervised: this.#config.isSupervised })) throw error
    this.#warn('Waiting for Temporal', error.message)
  }

  #warn(message: string, reason: string): void {
    if (reason !== this.#lastWarning) Runtime.instance().logger.warn(message, { reason })
    this.#lastWarning = reason
  }
}

/** Only a worker for replays has no connection. */
export function connectionOf(worker: Worker): NativeConnection {
  return worker.connection as NativeConnection
}
