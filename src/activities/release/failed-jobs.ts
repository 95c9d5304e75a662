// A job that has failed on the new nodes may not run again within the next soak. So its failure outlasts the move.

import { withoutMinute } from '../../core/drain/job-runs.ts'
import { withRuns } from '../../core/forecast/new-nodes.ts'
import { type Change, union } from '../../core/model/change.ts'
import type { StoredDrain } from '../../core/model/node-drain.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import { bounded } from '../../core/text/lists.ts'
import type { Step } from '../run/define-step.ts'

type Jobs = Pick<StoredDrain, 'failedJobs' | 'succeededJobs'>

/** Adds the jobs that have failed in an earlier move to the same nodes, unless they are deleted. */
export async function withEarlierFailures(step: Step, drain: StoredDrain, record: ClusterRecord): Promise<Jobs> {
  const { failedJobs = [], succeededJobs = [] } = drain
  const earlier = Object.entries(record.failedJobs ?? {}).find(([to]) => to === drain.to)?.[1] ?? []
  if (earlier.length + failedJobs.length === 0) return { failedJobs, succeededJobs }
  const owners = await step.connections.cluster.jobOwners(step.attempt.signal)
  const existing = owners && new Set([...owners.keys()].map(withoutMinute))
  // A run from `kubectl create job --from` can have any name.
  const named = (jobs: readonly string[]): string[] => union(jobs.map((job) => owners?.get(job) ?? job))
  const failed = named([...earlier.filter((job) => existing?.has(job) ?? true), ...failedJobs])
  return withRuns({ failedJobs: failed, succeededJobs: named(succeededJobs) }, [], [])
}

/** A move that has stopped has `judged` no job. It then only adds what it has seen. */
export function failuresToStore(
  { failedJobs }: ClusterRecord,
  { drain = {} }: Change,
  judged: readonly string[] | undefined,
): ClusterRecord['failedJobs'] {
  const all = new Map(Object.entries(failedJobs ?? {}))
  if (drain.to !== undefined) {
    const seen = withRuns({ ...drain, failedJobs: union(all.get(drain.to) ?? [], drain.failedJobs ?? []) }, [], [])
    all.set(drain.to, bounded(judged ?? seen.failedJobs))
  }
  const left = [...all].filter(([, names]) => names.length > 0)
  return left.length > 0 ? Object.fromEntries(left) : null
}
