import { groupBy } from '../model/group-by.ts'
import type { NodeFailure } from '../model/last-stop.ts'
import { sayNames } from '../text/lists.ts'
import { mentions, withoutFullStop, withoutName } from '../text/sentences.ts'

const MOST_CAUSES = 10
export interface StopCause {
  readonly reason: string
  /** The state of its first node. */
  readonly state?: string | undefined
  /** Names the other nodes with the same reason and state. */
  readonly others?: string
}

/** Joins the failures that differ only in the name of their node. */
export function causesOf(failed: readonly NodeFailure[], cluster: string): StopCause[] {
  const alike = groupBy(failed, ({ node, reason, outcome }) => withoutName(`${reason}\n${outcome}`, node))
  const groups = [...alike.values()]
  const causes = groups.slice(0, MOST_CAUSES).map(([first, ...others]): StopCause => {
    const reason = withoutFullStop(reasonOf(first, cluster))
    const { outcome } = first
    return {
      reason,
      ...(outcome !== undefined && { state: outcome }),
      ...(others.length > 0 && { others: `The same for ${namesOf(others)}` }),
    }
  })
  const rest = groups.slice(MOST_CAUSES).flat()
  return rest.length === 0 ? causes : [...causes, { reason: `${namesOf(rest)} failed for other reasons` }]
}

function namesOf(failed: readonly NodeFailure[]): string {
  return sayNames(
    failed.map(({ node }) => node),
    MOST_CAUSES,
  )
}

/** A node that has found failing workloads is not their cause, so it must not stand in front. */
export function reasonOf({ node, reason, type }: NodeFailure, cluster: string): string {
  return node === cluster || mentions(reason, node) || type === 'WorkloadsUnhealthy' ? reason : `${node}: ${reason}`
}

/** For a place that has only one line. */
export function sayCause({ reason, state, others }: StopCause): string {
  return [reason, state && `State: ${state}`, others].filter(Boolean).join('. ')
}
