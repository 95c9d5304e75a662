import { type Remedy, risky, safestFirst } from '../findings/remedy.ts'
import { union } from '../model/change.ts'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'
import { isPrimary } from '../workloads/primaries.ts'
import { isReplacedAtOnce, sayUnready, workloadOf } from '../workloads/workload.ts'
import { type BudgetObstacle, budgetObstacle } from './budget-obstacle.ts'
import { mayHoldData, withDataWarning } from './data-warning.ts'
import { askOperator, operatorOf, podWithRole, sayOperatorDecides, switchOver } from './operator-budgets.ts'
import { isOrderStalled } from './order.ts'
import { forEndingPods } from './slow-pods.ts'
import type { PodStanding, Standing } from './standing.ts'
import { mayStopFirst } from './way-to-move.ts'

const FOR_SLOW_PODS: readonly Remedy[] = [
  { kind: 'repair', text: 'find out why the new pods are not available' },
  { kind: 'wait', text: 'increase drain.timeout, if the pods only start slowly' },
]
const AT_ONCE: Remedy = risky('relax', {
  text: 'list the pods in workloads.skip, so that the drain evicts them at once',
  risk: 'all of them may be down, unnoticed',
})
const TOGETHER: Remedy = risky('relax', {
  text: 'set drain.order to together, if these pods wait for a later group',
  spec: { drain: { order: 'together' } },
  risk: 'critical pods stop before the pods that need them',
})
const FOR_SLOW_OPERATOR: Remedy = { kind: 'wait', text: 'increase drain.timeout, if the operator is still moving data' }
const FOR_OLD_COUNTS: Remedy = {
  kind: 'repair',
  text: 'check kube-controller-manager, which counts the pods of budgets',
}

export interface WaitingBudget {
  readonly budget: BudgetRecord
  readonly unready: readonly PodRecord[]
  /** All pods of the workloads that it protects. */
  readonly siblings: readonly PodRecord[]
  readonly lonePrimary?: BudgetObstacle | null
}

export interface StoppedDrain {
  readonly policy: DrainPolicy
  /** The event of a notice, which sets the time limit. */
  readonly unavoidable: string | undefined
  /** True in a job that changes no machine. */
  readonly isOnlyDrain?: boolean
  readonly standings: readonly PodStanding[]
  isTied(pod: PodRecord): boolean
}

interface Advice {
  readonly reasons: readonly string[]
  readonly remedies: readonly Remedy[]
}

/** Explains a drain that did not end in time. `waiting` has the blocking budgets that noderoll could read. */
export function drainAdvice(drain: StoppedDrain, waiting: readonly WaitingBudget[]): Advice {
  const pods = drain.standings.map(({ pod }) => pod)
  const ofBudgets = waiting.map((one) => budgetAdvice(drain, one))
  const reasons = ofBudgets.flatMap((one) => one.reasons)
  const remedies = safestFirst([
    ...ofBudgets.flatMap((one) => one.remedies),
    ...(isOrderStalled(drain.standings) ? [TOGETHER] : []),
    ...(drain.unavoidable
      ? []
      : [
          ...forEndingPods(pods, drain.policy),
          ...forFailedStops(drain),
          ...forDenials(drain),
          ...forPacedPods(drain),
          ...toGoOn(drain, waiting),
        ]),
  ])
  return { reasons, remedies }
}

function budgetAdvice(drain: StoppedDrain, { budget, unready, siblings, lonePrimary }: WaitingBudget): Advice {
  if (lonePrimary) return { reasons: [`budget ${podName(budget)} ${lonePrimary.why}`], remedies: lonePrimary.remedies }
  const pods = heldBy(drain, budget)
  // No pod is `held` by a budget that Kubernetes has not counted, and the API server does not say why.
  if (pods.length === 0) {
    const obstacle = budget.syncFailure ? budgetObstacle({ budget, pods: siblings, tied: 0, broken: [] }) : null
    const reasons = obstacle ? [`budget ${podName(budget)} ${obstacle.why}`] : []
    return { reasons, remedies: obstacle?.remedies ?? [FOR_OLD_COUNTS] }
  }
  const reasons =
    unready.length === 0
      ? []
      : [`budget ${podName(budget)} waits because ${unready.slice(0, 3).map(sayUnready).join(', and ')}`]
  const operator = operatorOf(budget, [...pods, ...siblings])
  if (operator !== null) {
    const withRole = podWithRole(budget, [...pods, ...siblings])
    const remedies = [
      ...(withRole ? [switchOver(withRole)] : []),
      askOperator(operator),
      ...(drain.unavoidable ? [] : [FOR_SLOW_OPERATOR]),
    ]
    return { reasons: [sayOperatorDecides(operator, [budget]), ...reasons], remedies }
  }
  const tied = pods.filter((pod) => pod.ready && drain.isTied(pod)).length
  return { reasons, remedies: budgetObstacle({ budget, pods, tied, broken: unready })?.remedies ?? [] }
}

function forPacedPods({ standings }: StoppedDrain): Remedy[] {
  const repairs = new Map(
    standings
      .flatMap(({ standing }) => (standing.kind === 'kept' ? standing.remedies : []))
      .map((one) => [one.text, one]),
  )
  // No longer wait would end this drain.
  if (repairs.size > 0) return [...repairs.values()]
  const podsWith = (kind: Standing['kind']): PodRecord[] =>
    standings.filter(({ standing }) => standing.kind === kind).map(({ pod }) => pod)
  // A StatefulSet creates its next pod only once the old one has ended.
  const ending = standings
    .map(({ pod }) => pod)
    .filter((pod) => pod.terminating && !isReplacedAtOnce(workloadOf(pod) ?? ''))
  const withOtherCause = new Set([...podsWith('held'), ...ending].map(workloadOf))
  const paced = podsWith('paced').filter((pod) => !withOtherCause.has(workloadOf(pod)))
  if (paced.length === 0) return []
  if (paced.some(isPrimary)) return [...FOR_SLOW_PODS]
  return [...FOR_SLOW_PODS, paced.some(mayHoldData) ? withDataWarning(AT_ONCE) : AT_ONCE]
}

/** An eviction would pass such a webhook, but two pods could then write to the volume. */
function forFailedStops({ standings }: StoppedDrain): Remedy[] {
  const failed = standings.filter(
    ({ pod, standing }) => mayStopFirst(pod) && standing.kind === 'later' && standing.isWebhookDown,
  )
  const names = sayNames(failed.flatMap(({ pod }) => workloadOf(pod) ?? []))
  return failed.length === 0 ? [] : [{ kind: 'repair', text: `repair that webhook, or scale ${names} to 0 meanwhile` }]
}

function forDenials({ standings }: StoppedDrain): Remedy[] {
  const webhooks = union(standings.flatMap(({ standing }) => (standing.kind === 'later' && standing.webhook) || []))
  const text = `find out why the operator behind the webhook ${sayNames(webhooks)} neither moves its pods nor allows their eviction`
  return webhooks.length === 0 ? [] : [{ kind: 'repair', text }, FOR_SLOW_OPERATOR]
}

function toGoOn(drain: StoppedDrain, waiting: readonly WaitingBudget[]): Remedy[] {
  const isHeld = drain.standings.some(({ standing }) => standing.kind === 'held')
  // If pods are broken, the next node would only meet the same budget.
  if (
    !isHeld ||
    drain.isOnlyDrain ||
    drain.policy.onBlocked !== 'stop' ||
    waiting.some(({ unready }) => unready.length > 0)
  )
    return []
  // Never advise `force`: it applies to all budgets, also to one that protects data on a later node.
  const text = 'set drain.onBlocked to quarantine, so that the other nodes go first'
  return [risky('relax', { text, risk: 'this node stays cordoned and unchanged' })]
}

function heldBy({ standings }: StoppedDrain, budget: BudgetRecord): PodRecord[] {
  return standings.flatMap(({ pod, standing }) =>
    standing.kind === 'held' && standing.budget === podName(budget) ? [pod] : [],
  )
}
