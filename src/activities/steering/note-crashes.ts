import { crashedOnNewNodes, type PodsOfMove, withRuns } from '../../core/forecast/new-nodes.ts'
import { type Change, union } from '../../core/model/change.ts'
import { bounded } from '../../core/text/lists.ts'
import type { ClusterPods } from '../../ports/workloads.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

/** Stores the crashes and the runs of jobs on the new nodes, because their pods may be gone by the end of the move. */
export async function noteCrashes(
  step: Step,
  [change]: readonly Change[],
  move: PodsOfMove & { readonly pods: ClusterPods },
): Promise<void> {
  if (change?.drain === undefined) return
  const { crashed = [], failedJobs = [], succeededJobs = [] } = change.drain
  const sinceMs = Date.parse(change.since)
  const jobs = withRuns(change.drain, move.pods.runsSince(sinceMs), move.targets)
  const seen = {
    crashed: bounded(union(crashed, crashedOnNewNodes(move, (Date.now() - sinceMs) / 1000))),
    failedJobs: bounded(jobs.failedJobs),
    succeededJobs: bounded(jobs.succeededJobs),
  }
  if (JSON.stringify(seen) === JSON.stringify({ crashed, failedJobs, succeededJobs })) return
  await updateRecord(step, (record) => ({
    ...record,
    changes: record.changes?.map((one) =>
      one.since === change.since ? { ...one, drain: { ...one.drain, ...seen } } : one,
    ),
  }))
}
