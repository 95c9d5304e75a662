import { hasTraces, isLeft } from '../../core/cluster/reach.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { hasRested, MOST_BROKEN } from '../../core/workloads/baseline.ts'
import { sinceByName } from '../../core/workloads/changed-nodes.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { changedFactsOf } from '../workloads/changed-facts.ts'
import { renewBaseline, storeBaseline, takeBaseline } from '../workloads/stored-baseline.ts'

const TOO_MANY = `more than ${MOST_BROKEN} workloads are already broken, so noderoll checks some workloads only after it has evicted their pods`

/** Gives the changes of a rollout their one baseline, and returns warnings. `before` is from before the opening. */
export async function openBaseline(
  step: Step,
  spec: RolloutSpec,
  before: ClusterFacts,
  record: ClusterRecord,
): Promise<string[]> {
  const { members, nowMs } = before
  const opened = { ...before, changes: record.changes ?? [], record: { ...before.record, value: record } }
  const { changes, changed, unchanged, areChecked, baseline: kept } = changedFactsOf(opened, spec, { nodes: [] })
  const continued = changes.filter((change) => hasTraces(change, members))
  const hasWork = continued.length > 0 || changes.some((change) => members.some((one) => isLeft(change, one)))
  if (!areChecked || !hasWork) return []
  const timing = timingOf(workloadPolicy(spec))
  const awaitingUndo = changes.some(({ isUndone }) => isUndone) ? kept?.awaitingUndo : undefined
  const baseline = await (kept
    ? storeBaseline(step, changes, { ...kept, awaitingUndo })
    : takeBaseline(step, changes, timing))
  const warnings = baseline.lastKey === undefined ? [] : [TOO_MANY]
  const earlier = before.changes.filter(({ pool }) => continued.some((one) => one.pool === pool))
  if (earlier.length === 0 || !hasRested(earlier, members, nowMs)) return warnings
  const known = { ...timing, changed: sinceByName(changed), unchanged }
  return [...warnings, ...(await renewBaseline(step, changes, baseline, known))]
}
