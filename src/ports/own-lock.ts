import type { Lock, LockOwner } from '../core/lock.js'
import type { Deadline } from './deadline.js'

/** What the worker inside `noderoll run` knows about the Lease (ADR 5). */
export interface OwnLock {
  readonly owner: LockOwner
  /** The Lease as the command has watched it stay silent. The rollout may take it while it is unchanged. */
  readonly silent: Lock | null
  /** Reads the Lease. Throws if it is unreadable, or if another command has taken over from `holder`. */
  beforeWrite(holder: string, signal: Deadline): Promise<void>
  /** Throws after a takeover, too. Does not need Kubernetes, because the step may start the only API server. */
  beforeStep(holder: string): Promise<void>
}
