import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import { crashedOnNewNodes, endedByKubelets, type PodsOfMove, withRuns } from '../../core/forecast/new-nodes.ts'
import { union } from '../../core/model/change.ts'
import type { StoredDrain } from '../../core/model/node-drain.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { isWatched } from '../../core/offer/offer-of-node.ts'
import { downInSoak } from '../../core/outages/soak-faults.ts'
import { bounded } from '../../core/text/lists.ts'
import { baselineOf } from '../../core/workloads/baseline.ts'
import type { ClusterPods } from '../../ports/workloads.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

interface SeenMove extends PodsOfMove {
  readonly pods: ClusterPods
}

/** Stores what has gone wrong in the soak, because its pods may be gone or well by the end of the move. */
export async function noteCrashes(step: Step, facts: ClusterFacts, move: SeenMove): Promise<void> {
  const [change] = facts.changes
  if (change?.drain === undefined) return
  const soakAtMs = change.drain.soakAtMs ?? move.pods.outages().nowMs
  const seen = { ...faultsSoFar({ ...change.drain, soakAtMs }, facts, move), soakAtMs }
  if (JSON.stringify({ ...change.drain, ...seen }) === JSON.stringify(change.drain)) return
  await updateRecord(step, (record) => ({
    ...record,
    changes: record.changes?.map((one) =>
      one.since === change.since ? { ...one, drain: { ...one.drain, ...seen } } : one,
    ),
  }))
}

/** Adds what this worker has seen to what the open change has stored. */
export function faultsSoFar(drain: StoredDrain, { changes, nodes, record }: ClusterFacts, move: SeenMove): StoredDrain {
  const { crashed = [], wereDown = [], soakAtMs = Infinity } = drain
  const [sinceMs, baseline] = [Date.parse(changes[0]?.since ?? ''), baselineOf(record.value, changes)]
  const runs = move.pods.runsSince(sinceMs)
  const jobs = withRuns(drain, runs, move.targets)
  const counts = (id: WorkloadId): boolean =>
    workingAtBaseline(id, baseline) > 0 && move.pods.of(id).some((pod) => isWatched(pod, move.workloads))
  const spans = move.pods.outages().spans.filter(({ id }) => counts(id))
  const ready = new Set(nodes.flatMap(({ name, ready, busyWith }) => (ready === 'ready' && !busyWith ? name : [])))
  const failed = [
    ...crashedOnNewNodes(move, (Date.now() - sinceMs) / 1000),
    ...endedByKubelets(runs, move).filter(counts),
  ]
  return {
    crashed: bounded(union(crashed, failed)),
    wereDown: bounded(union(wereDown, downInSoak(spans, soakAtMs, ready))),
    failedJobs: bounded(jobs.failedJobs),
    succeededJobs: bounded(jobs.succeededJobs),
  }
}
