import { isSameRollout } from '../model/holder.ts'
import type { NodeRecord } from '../model/node.ts'
import type { ReleaseDecision } from '../safety/release.ts'

/** Explains why a node has noderoll's annotations. `working` is the running rollout, or null. */
export function whyMarked(
  { marks }: Pick<NodeRecord, 'marks'>,
  decision: ReleaseDecision,
  working: string | null,
): string {
  const { acting, attempt, failure, quarantine } = marks
  const isOver = quarantine !== null || (failure !== null && isSameRollout(failure.rollout, working))
  if (attempt !== null && isSameRollout(attempt.rollout, working) && !isOver) {
    const machine =
      acting?.token === attempt.token ? 'the change of its machine has begun' : 'its machine has not been changed yet'
    return `cordoned at ${attempt.at} by the rollout that holds the lock; ${machine}`
  }
  if (decision.kind === 'leave') return decision.why
  return working === null
    ? 'cordoned by a rollout that has ended; to return the node to service, run noderoll release --file SPEC (or the workflow releaseCluster)'
    : 'cordoned by an earlier rollout; the rollout that holds the lock will recover it'
}
