import type { Baseline } from '../../core/model/baseline.ts'
import type { Change } from '../../core/model/change.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { afterAcceptance, baselineOf, emptyBaseline, withFirstLook } from '../../core/workloads/baseline.ts'
import { isShaky } from '../../core/workloads/waiting.ts'
import type { Step } from '../run/define-step.ts'
import { judgeAll } from '../workloads/stored-baseline.ts'

/** Finds the workloads that are worse than before the failed changes. In the new baseline, that damage is old. */
export async function acceptWorkloads(
  step: Step,
  record: ClusterRecord,
  failed: readonly Change[],
): Promise<{ readonly harmed: WorkloadId[]; readonly baseline: Baseline | null }> {
  const stored = baselineOf(record, failed)
  const noted = new Set(failed.flatMap(({ workloads }) => workloads.map(({ id }) => id)))
  if (stored === null && noted.size === 0) return { harmed: [], baseline: null }
  // A change without a baseline knows only its disturbed workloads. The next rollout takes its baseline.
  const before = stored ?? withFirstLook(emptyBaseline(new Date().toISOString(), 0), [], failed)
  const { judged, nodes } = await judgeAll(step, before, {})
  const harmed = judged.filter((one) => (one.gaps.length > 0 || isShaky(one)) && (stored !== null || noted.has(one.id)))
  return { harmed: harmed.map(({ id }) => id), baseline: stored && afterAcceptance({ ...stored, nodes }, harmed) }
}
