import type { Broken } from '../../api/workloads.ts'
import { isOwn } from '../../core/change/events.ts'
import type { Change } from '../../core/model/change.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { toChanged } from '../../core/rescue/advice.ts'
import { isAlive } from '../../core/rescue/failing-pods.ts'
import { withPlaceOnChanged } from '../../core/rescue/refuge.ts'
import { afterRepairTests, neverTried, repairTestsIn } from '../../core/rescue/retry.ts'
import { sayNames } from '../../core/text/lists.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import { sayLack } from '../../core/workloads/judgement.ts'
import { isLate } from '../../core/workloads/surroundings.ts'
import { byWorkload } from '../../core/workloads/workload.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import { updateRecord } from '../run/update-record.ts'
import type { Seen } from '../run/wait.ts'
import { brokenWorkloads } from './broken-recovery.ts'
import type { ChangedFacts } from './changed-facts.ts'
import type { Survey } from './survey.ts'

/** Returns null once the workloads of an earlier failure have proven themselves, as far as they run on changed nodes. */
export async function lookAtRepair(
  { changes }: ChangedFacts,
  survey: Survey,
  mostSeconds: number,
): Promise<Seen<Broken> | null> {
  const { step, pods, around } = survey
  const tests = repairTestsIn(changes, pods, around)
  // Without a baseline, the rollout still repairs the machines of earlier attempts.
  if (tests.length === 0 || survey.memory.baseline === null) return null
  const judged = await survey.of(tests.map(({ id }) => id))
  const open = tests.filter(({ id, result }) => result !== 'proven' && judged.some((one) => one.id === id))
  const isWatched = open.some(({ result }) => result === 'watched')
  const getsMoreTime =
    isWatched && around.waitedSeconds < mostSeconds && open.every(({ result }) => result !== 'failed')
  if (open.length > 0 && (!isLate(around) || getsMoreTime)) {
    const why = open.map(
      ({ id, seconds }) =>
        `${id} has failed before, so it must stay Ready on a changed node for ${sayTimeSpan(Math.ceil(seconds))}`,
    )
    return { why }
  }
  // Old damage can hide such a pod from the count.
  const failed = judged
    .filter(({ id }) => open.some((test) => test.id === id && test.result === 'failed'))
    .map((one) => ({ ...one, why: sayLack(one, [...one.gaps, ...one.oldGaps]) }))
  if (failed.length > 0) {
    const broken = brokenWorkloads(failed, around.timeoutSeconds, { kind: 'atEnd' })
    return { done: { ...broken, failing: failed.map(({ id }) => id) } }
  }
  // The next wait continues the watch.
  if (isWatched) return null
  await updateRecord(step, (record) => {
    const after = (one: Change): Change =>
      isOwn(one, record.rollout ?? '') ? afterRepairTests(one, tests, around) : one
    return { ...record, changes: record.changes?.map(after) ?? [] }
  })
  return null
}

/** For the last check: a failure stays open until its workload has run on a changed node, is gone, or is exempt. */
export async function withoutRepairTest(
  { changes }: ChangedFacts,
  survey: Survey,
  { drain, job }: RolloutSpec,
): Promise<Broken | null> {
  // A new exclusion is the way back from a patch, and may leave no host to drain. A skipped host only avoids the test.
  const isNew = (name: string): boolean => changes.every(({ excludedAtFailure }) => !excludedAtFailure?.includes(name))
  const mayHaveGoneBack = job?.task?.exclude?.some(isNew) && !job.skipNodes?.length
  if (mayHaveGoneBack) return null
  const { step, pods, around } = survey
  const untried = await survey.of(neverTried(changes, pods, around))
  if (untried.length === 0) return null
  const nodes = await step.connections.cluster.recentNodes(step.attempt.signal)
  const alive = await volumeReader(step).addTo(untried.flatMap((one) => one.pods.filter(isAlive)))
  const atRisk = byWorkload(withPlaceOnChanged(alive, nodes, pods, around))
  const judged = untried.filter(({ id }) => atRisk.has(id))
  if (judged.length === 0) return null
  const unchanged = nodes.flatMap((node) => (!node.unschedulable && !around.changed.has(node.name) ? node.name : []))
  const why = `nothing shows a repair: ${sayNames(judged.map(({ id }) => id))} failed with this change, and has not run on a changed node since`
  return { kind: 'broken', type: 'WorkloadsUnhealthy', why, unfit: [], remedies: toChanged(judged, drain, unchanged) }
}
