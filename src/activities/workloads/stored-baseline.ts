import { owedByLastDrain } from '../../core/account/of-drain.ts'
import { isOwn } from '../../core/change/events.ts'
import { rolesIn } from '../../core/cluster/drain-roles.ts'
import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import type { Baseline } from '../../core/model/baseline.ts'
import type { Change } from '../../core/model/change.ts'
import { drainAmong } from '../../core/model/node-drain.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { withNotedOutages } from '../../core/outages/outage-sums.ts'
import { beforeUndo } from '../../core/workloads/awaiting-undo.ts'
import {
  afterLook,
  afterRest,
  emptyBaseline,
  runningOf,
  withBaseline,
  withFirstLook,
} from '../../core/workloads/baseline.ts'
import { gapsWith, type Judged, sayLack } from '../../core/workloads/judgement.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import { memoryOf } from '../../core/workloads/scope.ts'
import { withOldCrashes } from '../../core/workloads/slow-crashes.ts'
import { type Surroundings, surroundingsOf } from '../../core/workloads/surroundings.ts'
import { DEFAULT_POLICY } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'
import { crashedPods } from './restarts.ts'
import { type Survey, surveyOf } from './survey.ts'
import { WorkloadReader } from './workload-reader.ts'

/** Judges all troubled workloads from fresh lists. It skips none, because the next spec may skip others. */
export async function judgeAll(
  step: Step,
  baseline: Baseline,
  known: Partial<Surroundings>,
): Promise<{ readonly judged: Judged[] } & Pick<Baseline, 'nodes' | 'at' | 'running'>> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const [pods, nodes] = await Promise.all([cluster.allPods('now', signal), cluster.recentNodes(signal)])
  const around = { ...surroundingsOf(nodes, timingOf(DEFAULT_POLICY), Date.now()), ...known }
  const memory = memoryOf(baseline, [], [], {})
  const survey = surveyOf({ step, spec: {}, reader: new WorkloadReader(step), pods, memory, around })
  const running = runningOf(pods.tallies())
  return {
    judged: await survey.withAll([]),
    running,
    nodes: around.living.size,
    at: new Date(around.nowMs).toISOString(),
  }
}

/** Stores what is broken now, for the changes of the running rollout. */
export async function takeBaseline(
  step: Step,
  changes: readonly Change[],
  known: Partial<Surroundings>,
): Promise<Baseline> {
  const empty = emptyBaseline(new Date().toISOString(), 0)
  const { judged, ...now } = await judgeAll(step, empty, known)
  const owed = await readOwed(step, judged, changes)
  return storeBaseline(step, changes, withFirstLook({ ...empty, ...now }, judged, changes, owed))
}

/** In a loop of drains, nothing else would see that a pod has not survived the maintenance of its node. */
async function readOwed(
  { connections, attempt }: Step,
  judged: readonly Judged[],
  changes: readonly Change[],
): Promise<WorkloadId[]> {
  const drain = drainAmong(changes)
  const down = drain ? judged.filter(({ ready }) => ready === 0).map(({ id }) => id) : []
  if (drain === undefined || down.length === 0) return []
  const { lastDrain } = (await connections.records.read(attempt.signal)).value
  const nodes = await connections.cluster.recentNodes(attempt.signal)
  return owedByLastDrain(lastDrain, nodes, rolesIn(nodes, drain).sources).filter((id) => down.includes(id))
}

/** Returns a warning for each workload whose damage becomes old. */
export async function renewBaseline(
  step: Step,
  changes: readonly Change[],
  old: Baseline,
  known: Partial<Surroundings>,
): Promise<string[]> {
  const { judged, ...now } = await judgeAll(step, old, known)
  const lost = judged.flatMap(({ id, ready, wanted }) =>
    ready === 0 && wanted > 0 && workingAtBaseline(id, old) > 0 ? id : [],
  )
  if (lost.length > 0) await updateRecord(step, (record) => withNotedOutages(record, lost, record.rollout ?? ''))
  await storeBaseline(step, changes, afterRest({ ...old, ...now, running: old.running ?? now.running }, judged))
  return judged.flatMap((one) => {
    const gaps = gapsWith(one, 'foreign')
    return gaps.length === 0
      ? []
      : `${sayLack(one, gaps)}. This is old damage, because no machine has changed for a day`
  })
}

/** The first check of an undo stores these workloads. Returns nothing for any other rollout. */
export async function readAwaitingUndo(
  step: Step,
  changes: readonly Change[],
  baseline: Baseline | null,
  known: Partial<Surroundings>,
): Promise<Baseline['awaitingUndo']> {
  if (baseline === null || !changes.some(({ isUndone }) => isUndone)) return undefined
  if (baseline.awaitingUndo !== undefined) return baseline.awaitingUndo
  const { judged } = await judgeAll(step, baseline, known)
  return (await storeBaseline(step, changes, beforeUndo(baseline, changes, judged))).awaitingUndo
}

export async function storeBaseline(step: Step, changes: readonly Change[], baseline: Baseline): Promise<Baseline> {
  await updateRecord(step, (record) => withBaseline(record, baseline, (one) => isOwn(one, changes[0]?.rollout ?? '')))
  return baseline
}

/** Stores what a look has shown about the baseline, and returns the result. Most looks show nothing new. */
export async function learnFrom(survey: Survey, judged: readonly Judged[]): Promise<Baseline | null> {
  const [{ step, resized, around }, { baseline }] = [survey, survey.memory]
  if (baseline === null) return null
  const [sizes, crashed] = [resized(), crashedPods(survey)]
  const learn = (before: Baseline): Baseline => withOldCrashes(afterLook(before, judged, sizes), crashed, around)
  const learned = learn(baseline)
  if (JSON.stringify(learned) === JSON.stringify(baseline)) return baseline
  const storedIn = ({ baselines }: ClusterRecord): Baseline | undefined =>
    baselines?.find(({ at }) => at === baseline.at)
  const record = await updateRecord(step, (found) => {
    const stored = storedIn(found)
    return stored ? withBaseline(found, learn(stored), () => false) : found
  })
  return storedIn(record) ?? learned
}
