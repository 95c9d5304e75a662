import { X509Certificate } from 'node:crypto'
import type { WorkerPlugin } from '@temporalio/worker'
import type { ConnectionSettings } from '../client/connection-settings.ts'
import { NoderollError } from '../client/noderoll-error.ts'

/** As long as Temporal's SDK repeats a refused poll. */
const DENIED_MS = 60_000
/** The kubelet forgets its back-off when a container has run for ten minutes. So it restarts this worker at once. */
const SILENT_MS = 15 * 60_000
const STATE_MS = 1_000

export interface Trouble {
  readonly kind: 'denied' | 'silent'
  readonly forMs: number
  readonly hasStarted: boolean
  /** True if Kubernetes or systemd starts the worker again after its exit. */
  readonly isSupervised: boolean
}

/** Decides whether a worker that cannot use Temporal exits. */
export function givesUp({ kind, forMs, hasStarted, isSupervised }: Trouble): boolean {
  if (kind === 'denied') return !hasStarted || forMs >= DENIED_MS
  return isSupervised ? forMs >= SILENT_MS : !hasStarted
}

/** A server that refuses a certificate only closes the connection, which looks like an outage. */
export function certificateExpired(
  { connectionOptions: { tls } }: Pick<ConnectionSettings, 'connectionOptions'>,
  nowMs: number,
): NoderollError | null {
  const certificate = typeof tls === 'object' ? tls?.clientCertPair?.crt : undefined
  if (certificate === undefined) return null
  try {
    const end = new Date(new X509Certificate(certificate).validTo)
    if (end.getTime() > nowMs) return null
    return new NoderollError('denied', `the client certificate for Temporal expired at ${end.toISOString()}; renew it`)
  } catch (cause) {
    return new NoderollError('denied', 'the client certificate for Temporal is not valid; use the PEM format', {
      cause,
    })
  }
}

/** After a fatal error, the SDK's `run()` can wait forever for its own shutdown. */
export const endsAfterFailure: WorkerPlugin = {
  name: 'noderoll.failure',
  runWorker: (worker, next) => {
    let timer: NodeJS.Timeout | undefined
    const failed = new Promise<never>((_, reject) => {
      let hadFailed = false
      timer = setInterval(() => {
        // The SDK gets one more round to throw its own error, which names the cause.
        if (hadFailed)
          reject(new Error('Temporal\'s SDK has failed; the entry "Worker failed" in the log has the cause'))
        hadFailed = worker.getState() === 'FAILED'
      }, STATE_MS)
    })
    return Promise.race([next(worker), failed]).finally(() => clearInterval(timer))
  },
}
