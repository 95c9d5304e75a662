import type { Deadline } from '../../../ports/deadline.ts'

/** The output of a program that has not succeeded. */
export interface HostLog {
  readonly host: string
  readonly path: string
  /** Returns the last whole lines, unchanged. */
  readEnd(signal: Deadline): Promise<string>
}

let kept: Map<string, HostLog> | null = null

/**
 * From now on, this process remembers the log of each host whose last program has not succeeded. Only `noderoll run`
 * calls it. So a log reaches its user's terminal without passing through Temporal.
 */
export function keepOwnLogs(): ReadonlyMap<string, HostLog> {
  kept ??= new Map()
  return kept
}

export function noteLog(log: HostLog, hasSucceeded: boolean): void {
  kept?.delete(log.host)
  if (!hasSucceeded) kept?.set(log.host, log)
}
