import type { Batch, RunningNode } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { holdups, type PreflightFacts } from '../../../../src/core/safety/preflight.ts'

/**
 * Returns the facts for a preflight check. A batch of workers needs only `members`, so etcd and the API servers are
 * missing by default.
 */
export function facts(members: readonly Member[], overrides: Partial<PreflightFacts> = {}): PreflightFacts {
  return { members, outsiders: [], apiServers: {}, ...overrides }
}

export function preflight(
  batch: Batch,
  found: PreflightFacts,
  options: { tolerateUnready?: number; running?: readonly RunningNode[] } = {},
): string[] {
  return holdups(batch, found, { tolerateUnready: 0, startStopped: true, ...options })
}
