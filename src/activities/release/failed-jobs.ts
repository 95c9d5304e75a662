// A job that has failed on the new nodes may not run again within the next soak. So its failure outlasts the move.

import { withRuns } from '../../core/forecast/new-nodes.js'
import { type Change, union } from '../../core/model/change.js'
import type { ClusterRecord } from '../../core/model/record.js'
import { withoutKind } from '../../core/model/workload-state.js'
import { bounded } from '../../core/text/lists.js'
import type { Step } from '../run/define-step.js'

/** Adds the jobs that have failed in an earlier move to the same nodes, and can still run. */
export async function withEarlierFailures(step: Step, change: Change, record: ClusterRecord): Promise<Change> {
  const { drain } = change
  const earlier = Object.entries(record.failedJobs ?? {}).find(([to]) => to === drain?.to)?.[1]
  if (drain === undefined || earlier === undefined) return change
  const templates = await step.connections.cluster.podTemplates(step.attempt.signal)
  const existing = earlier.filter((job) => templates?.some(({ id }) => withoutKind(id) === job) ?? true)
  const failedJobs = union(existing, drain.failedJobs ?? [])
  return { ...change, drain: { ...drain, ...withRuns({ ...drain, failedJobs }, [], []) } }
}

export function failuresToStore(
  { failedJobs }: ClusterRecord,
  { drain }: Change,
  jobs: readonly string[] = [],
): ClusterRecord['failedJobs'] {
  const all = { ...failedJobs, ...(drain?.to !== undefined && { [drain.to]: bounded(jobs) }) }
  const left = Object.entries(all).filter(([, names]) => names.length > 0)
  return left.length > 0 ? Object.fromEntries(left) : null
}
