import { poolCapacities } from '../../core/capacity/pool-capacity.ts'
import { shortageFindings, undoShortageWarnings } from '../../core/capacity/shortage.ts'
import type { Work } from '../../core/choice/work.ts'
import { isExcluded } from '../../core/drain/routes.ts'
import { asReturned, asWorking } from '../../core/drain/ties.ts'
import { isRefusal } from '../../core/findings/finding.ts'
import { firstOfEachReason } from '../../core/findings/summaries.ts'
import { unreadyPods } from '../../core/forecast/blocking-budgets.ts'
import { movedPods, planImpact } from '../../core/forecast/impact.ts'
import { BALANCERS_UNCHECKED, settleFindings } from '../../core/forecast/load-balancers.ts'
import { tiedInDrain } from '../../core/forecast/other-places.ts'
import { mayGetNode } from '../../core/forecast/pending-pods.ts'
import { tryDrains } from '../../core/forecast/trial.ts'
import { takesDown } from '../../core/model/batch.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { ListedPods } from '../../core/workloads/pod-lookup.ts'
import { byWorkload, isFinished } from '../../core/workloads/workload.ts'
import type { ReadBudgets } from '../batch/budgets.ts'
import { readExternalServices } from '../drain/route-reader.ts'
import { asSlice, withPauses } from '../run/with-pauses.ts'
import type { PlanPods } from '../workloads/plan-pods.ts'
import { harmsOf } from './check-harm.ts'
import type { CheckInput, Impact } from './check-input.ts'
import { readDrainFacts } from './read-drain-facts.ts'

const NO_IMPACT: Impact = {
  findings: [],
  harms: [],
  tied: [],
  unchecked: [],
  disturbed: [],
  moved: new Set(),
  refused: new Set(),
  unready: [],
  pods: new ListedPods([]),
  trial: {
    outages: new Map(),
    tied: [],
    broken: new Map(),
    after: new ListedPods([]),
    guessed: new Set(),
    contested: new Set(),
    doubts: new Map(),
    dependsOnScheduler: false,
    preemptsBelow: -Infinity,
    displaced: [],
  },
}

/** Finds out what the planned changes do to the workloads. */
export async function readImpact(
  input: CheckInput,
  works: readonly Work[],
  planPods: PlanPods,
  readBudgets: ReadBudgets,
  triesPods: boolean,
): Promise<Impact> {
  if (!works.some(takesDown)) return NO_IMPACT
  const [{ step, spec, facts }, { pods, lookup, unchecked, refused }] = [input, planPods]
  const planned = await readDrainFacts(input, works, planPods, readBudgets, triesPods)
  const { facts: all, disturbed, resizes } = planned
  const { nodes, drains, drain } = all
  const balanced = new Set(nodes.flatMap((node) => (drains.has(node.name) && !isExcluded(node) ? node.name : [])))
  const hasDefault = spec.drain.loadBalancerSettleSeconds === null && balanced.size > 0
  const services = hasDefault ? await readExternalServices(step, null) : []
  const served = pods.filter(({ nodeName }) => balanced.has(nodeName ?? ''))
  const returning = new Set(works.filter((work) => !takesDown(work)).map(({ member }) => member.node?.name))
  const trial = await withPauses(step.attempt, tryDrains(all))
  const placed = pods.filter(({ nodeName }) => nodeName !== null)
  const worked = new Set(works.map(({ member }) => member.node?.name))
  const afterwards = nodes.map((node) => (worked.has(node.name) ? asWorking(node) : asReturned(node)))
  const workedNodes = nodes.filter(({ name }) => worked.has(name))
  const mayJoin = works.some(({ member }) => member.node === null && member.type === 'worker')
  const mayHeal = (pod: PodRecord): boolean =>
    pod.nodeName === null ? mayJoin || mayGetNode(pod, workedNodes, drains) : returning.has(pod.nodeName)
  const room = { nodes: afterwards, pods: placed, policy: all.workloads }
  const findShortages = spec.job?.undo ? undoShortageWarnings : shortageFindings
  const shortages = await withPauses(step.attempt, findShortages(room, resizes))
  // Each pod can have a finding, and so many are too many for the arguments of a call.
  const effects = firstOfEachReason(await withPauses(step.attempt, planImpact(all, trial)))
  return {
    ...(resizes.length > 0 && { capacity: poolCapacities(facts.members, pods, resizes) }),
    ...(all.stopped?.size && { stopsWriters: true }),
    harms: await harmsOf(input, planned, trial),
    tied: drain ? [...byWorkload([...tiedInDrain({ ...all, drain }, trial).keys()]).keys()] : [],
    findings: [
      ...planned.ofVolumes.filter((one) => !isRefusal(one)),
      ...shortages,
      ...effects,
      ...settleFindings(services ?? [], served, spec),
    ],
    unchecked: [...(services === null ? [BALANCERS_UNCHECKED] : []), ...planned.unchecked, ...unchecked],
    refused,
    disturbed,
    unready: (planned.facts.drain ? unreadyPods({ nodes, pods }) : pods.filter(isUnready)).filter(
      (pod) => !mayHeal(pod),
    ),
    pods: lookup,
    trial,
    moved: await asSlice(step.attempt, () => movedPods(all, trial)),
  }
}

function isUnready(pod: PodRecord): boolean {
  return !pod.ready && !pod.terminating && !isFinished(pod)
}
