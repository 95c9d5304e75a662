// Which pods a drain evicts now. Each wait that can come first does so while the tied pods still run.

import type { PodRecord } from '../model/pods.ts'
import type { EvictionOrder } from '../model/spec.ts'
import { isServing } from '../workloads/pod-health.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import type { EvictionTurn } from './balancer-turn.ts'
import { isDetached } from './detached.ts'
import type { PodsLeft } from './filters.ts'
import { type Group, groupOf, isCritical, isRefusal } from './order.ts'
import type { Standing } from './standing.ts'
import { URGENCIES, type Urgency } from './urgency.ts'
import { mayServeWebhook, mayStopFirst } from './way-to-move.ts'

/** A question to a guard can start a pod, set a label or write a claim. So it names only the pods that are still free. */
export type Guard = 'successors' | 'balancers' | 'budgets' | 'pace'

/** By UID, why pods wait. */
export type Holds = ReadonlyMap<string, Standing>

export interface EvictionFacts {
  readonly left: Pick<PodsLeft, 'evict' | 'wait'>
  readonly order: EvictionOrder
  readonly answers: Readonly<Partial<Record<Guard, Holds>>>
  goesLast(pod: PodRecord): boolean
  goesBeforeStorage(pod: PodRecord): boolean
  /** `none` for all pods, unless the room is scarce. */
  urgencyOf(pod: PodRecord): Urgency
  /** What the API server has answered to the last request for this pod. */
  answerTo(pod: PodRecord): Standing
}

export type NextEvictions =
  | { readonly kind: 'ask'; readonly guard: Guard; readonly turn: EvictionTurn }
  | { readonly kind: 'evict'; readonly now: readonly PodRecord[]; readonly waiting: Holds }

type Situation = EvictionFacts & EvictionTurn
type Hold = (pod: PodRecord) => Standing | undefined

interface Row {
  readonly asks?: Guard
  /** Such a row applies only to the tied pods, for which each wait is an outage. */
  readonly onlyLast?: true
  /** Default: the answer of the guard. */
  holds?(situation: Situation): Hold
}

const LAST: Standing = { kind: 'last' }

/** Each row holds back some of the pods that the rows above it have left free. */
const TABLE: readonly Row[] = [
  { holds: lessUrgentPods },
  { asks: 'successors' },
  { onlyLast: true, holds: ({ answers }) => allIf(holdsAny(answers.successors)) },
  { asks: 'balancers' },
  { onlyLast: true, asks: 'budgets', holds: allButRefused },
  // The pace comes last, because its count must be fresh at the eviction.
  { asks: 'pace' },
  {
    onlyLast: true,
    holds: ({ answers }) => allIf([...(answers.pace?.values() ?? [])].some(({ kind }) => kind === 'kept')),
  },
  { onlyLast: true, holds: allButSlowWorkloads },
  { onlyLast: true, holds: laterInOrder },
  { holds: allButOpenStops },
]

/** Returns the pods to evict, or the next guard to ask. Call it again with that answer. */
export function nextEvictions(facts: EvictionFacts): NextEvictions {
  const { pods: group, kept, isLast } = currentGroup(facts)
  const evictable = facts.left.evict.map(({ pod }) => pod)
  const later = evictable.filter((pod) => !group.includes(pod) && !kept.includes(pod))
  const waiting = new Map<string, Standing>(kept.map(({ uid }) => [uid, LAST]))
  for (const { uid } of later) waiting.set(uid, { kind: 'queued' })
  const free = (): PodRecord[] => evictable.filter(({ uid }) => !waiting.has(uid))

  for (const { asks, holds } of TABLE.filter(({ onlyLast }) => isLast || !onlyLast)) {
    const yielding = group.filter(({ uid }) => waiting.get(uid)?.kind === 'yields')
    const turn = {
      group: group.filter((pod) => !yielding.includes(pod)),
      due: free(),
      later: [...yielding, ...later],
      isLast,
    }
    const answer = asks && facts.answers[asks]
    if (asks && answer === undefined) return { kind: 'ask', guard: asks, turn }
    const hold: Hold = holds?.({ ...facts, ...turn }) ?? (({ uid }) => answer?.get(uid))
    for (const pod of turn.due) {
      const standing = hold(pod)
      if (standing !== undefined) waiting.set(pod.uid, standing)
    }
  }
  return { kind: 'evict', now: free(), waiting }
}

/** If the storage of the node waits for tied pods, these form a last group of their own. */
function currentGroup({ left, order, goesLast, goesBeforeStorage, answerTo }: EvictionFacts): Group {
  const usual = groupOf(left, order, goesLast)
  const running = [...usual.pods, ...usual.kept].filter(({ terminating }) => !terminating)
  const early = running.filter((pod) => goesLast(pod) && goesBeforeStorage(pod))
  const isOnlyStorageLeft = running.every((pod) => goesLast(pod) || isFinished(pod) || isRefusal(answerTo(pod)))
  return early.length > 0 && isOnlyStorageLeft ? { pods: early, kept: [], isLast: true } : usual
}

/** The scheduler gives the free room to the pods that come first. */
function lessUrgentPods({ group, order, isLast, urgencyOf }: Situation): Hold {
  if (isLast || order.by === 'together') return allIf(false)
  const first = URGENCIES.find((urgency) => group.some((pod) => urgencyOf(pod) === urgency))
  // A pod that has begun its move must finish it.
  return (pod) => (urgencyOf(pod) === first || isDetached(pod) ? undefined : { kind: 'yields' })
}

/** Request the evictions that a budget or a webhook will refuse: an operator may move its pod only after such a request. */
function allButRefused({ answers: { budgets, balancers } }: Situation): Hold {
  const mustWait = holdsAny(budgets) || holdsAny(balancers)
  return ({ uid }) => (mustWait && !budgets?.has(uid) ? LAST : undefined)
}

/** A workload whose pods go one after the other begins before all others. */
function allButSlowWorkloads({ group, answers }: Situation): Hold {
  const slow = new Set(group.filter(({ uid }) => answers.pace?.has(uid)).map(workloadOf))
  return (pod) => (slow.size > 0 && !slow.has(workloadOf(pod)) ? LAST : undefined)
}

/** Critical pods go last, but only once nothing else waits. In any other order, the tied pods are of one group. */
function laterInOrder({ group, order, answers }: Situation): Hold {
  if (order.by !== 'criticalLast' || holdsAny(answers.budgets) || holdsAny(answers.pace)) return allIf(false)
  const hasLateWriter = group.some((pod) => isCritical(pod) && mayStopFirst(pod))
  const isLate = (pod: PodRecord): boolean => isCritical(pod) || (hasLateWriter && mayServeWebhook(pod))
  return group.every(isLate) ? allIf(false) : (pod) => (isLate(pod) ? { kind: 'queued' } : undefined)
}

/** A stop is a patch, and any other pod may serve a webhook for it. While it fails, tied pods would be down in vain. */
function allButOpenStops({ due, isLast, answerTo }: Situation): Hold {
  const isOpen = ({ kind }: Standing): boolean => kind === 'due' || (isLast && kind === 'later')
  const hasOpenStop = due.filter(mayStopFirst).map(answerTo).some(isOpen)
  return (pod) => (hasOpenStop && isServing(pod) && !mayStopFirst(pod) ? { kind: 'yields', toStop: true } : undefined)
}

function allIf(mustWait: boolean): Hold {
  return () => (mustWait ? LAST : undefined)
}

function holdsAny(holds: Holds | undefined): boolean {
  return (holds?.size ?? 0) > 0
}
