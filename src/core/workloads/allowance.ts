// What a judged workload means for the next node.

import type { PodRecord } from '../model/pods.ts'
import type { Disturbed } from '../model/workload-state.ts'
import type { Gap } from './causes.ts'
import type { Count } from './count.ts'
import { isDownSinceBaseline } from './count.ts'
import { gapsWith, has, type Judged } from './judgement.ts'
import type { OpenWorkload } from './ledger.ts'
import { type Guards, type Limit, limitOf } from './limit.ts'
import { brokenSeconds, failingSeconds, hasLasted, isAvailable, warmUpOf } from './pod-health.ts'
import { isOnUnchanged } from './surroundings.ts'
import { isDaemonSet, isOfOperator, templateOf } from './workload.ts'

/** What the change of one more node would take from a workload. */
export interface Demand {
  readonly node: string
  /** The nodes that go before it, and whose pods may still be Ready. */
  readonly ahead: ReadonlySet<string>
  /** All nodes in progress. */
  readonly away: readonly string[]
  readonly isEvicted: boolean
  /** True after `workloads.timeout`. The pods that others keep disturbing then no longer hold a node back. */
  readonly hasWaited: boolean
  /** True if a proven change has a free slot beside nodes in progress. */
  readonly fillsSlot: boolean
  /** True if the drains may wait for each other, so that only the pace guards each eviction. */
  readonly goesTogether?: boolean
}

/** Returns the gaps that use up the limit. A loss that the change has not caused gets `workloads.timeout` to heal. */
export function gapsInLimit(count: Count, unproven: readonly PodRecord[] = []): Gap[] {
  const { id, available, expected, wanted, workload, around } = count
  // A DaemonSet needs no pod on a node that is out of service, and its pods do not stand in for each other.
  if (isDaemonSet(id)) return gapsWith(count, 'starting', 'blamed')
  const mayHeal = ({ pod }: Gap): boolean => pod !== null && brokenSeconds(pod, around) < around.timeoutSeconds
  const isWarming = (pod: PodRecord): boolean =>
    unproven.includes(pod) ||
    !isAvailable(pod, { ...around, warmUpSeconds: warmUpOf(pod, { ...workload, wanted }, around) })
  const warming = available.filter(isWarming).slice(Math.max(0, available.length - expected))
  return [
    ...gapsWith(count, 'starting', 'needsNode', 'blamed').filter((gap) => !awaitsUncordon(gap, count)),
    ...gapsWith(count, 'foreign', 'deadNode').filter(mayHeal),
    ...warming.map((pod): Gap => ({ pod, cause: 'starting' })),
  ]
}

/** A drained node does not return, so no wait brings this pod back. */
function awaitsUncordon({ cause, pod }: Gap, { around }: Count): boolean {
  return !around.nodesReturn && cause === 'needsNode' && !pod?.nodeName
}

/** Returns the losses on unchanged nodes, if the limit allows one more eviction beside them. They hold up no node. */
export function bearableGaps(count: Count, limit: Limit): Gap[] {
  const gaps = gapsInLimit(count)
  const lost = gaps.filter(
    ({ pod, cause }) => cause === 'foreign' && pod && isOnUnchanged(pod, count.around) && hasLasted(pod, count.around),
  )
  return lost.length < allowedLoss(count, gaps, limit) ? lost : []
}

/** Returns how many pods the workload has once these gaps have healed. */
function sizeAfter({ ready, wanted, gaps }: Count, healing: readonly Gap[]): number {
  return Math.min(wanted, ready + healing.filter((gap) => gaps.includes(gap)).length)
}

/** Returns the pods that may soon count as damage from before the change of their node. So that node waits. */
export function undecidedPods(count: Count): PodRecord[] {
  const { past, around } = count
  const lackedPods = (past.had ?? 0) < count.wanted
  const isUndecided = (pod: PodRecord, { cause }: Gap): boolean =>
    cause === 'foreign' ? !hasLasted(pod, around) : lackedPods && isDownSinceBaseline(pod, past, around)
  return gapsWith(count, 'starting', 'foreign').flatMap((gap) =>
    gap.pod && isOnUnchanged(gap.pod, around) && isUndecided(gap.pod, gap) ? gap.pod : [],
  )
}

/** True if the change of this node may begin. For a whole workload it always may, because the drain sets the pace. */
export function maySpare(count: Count, demand: Demand, guards: Guards): boolean {
  const isOnNode = ({ nodeName }: PodRecord): boolean => nodeName === demand.node
  if (!demand.hasWaited && undecidedPods(count).some(isOnNode)) return false
  if (demand.goesTogether && demand.away.length + demand.ahead.size > 0) return true
  if (takesLastOfDaemonSet(count, demand)) return false

  const limit = limitOf(count.pods, guards)
  const gaps = gapsInLimit(count)
  const leaving = leavingAhead(count, demand, limit)
  const open = gaps.filter((gap) => !isLeftToDrain(gap, count, demand, limit))
  const bearable = bearableGaps(count, limit)
  const isAtRest = leaving === 0 && open.every((gap) => bearable.includes(gap))
  // Another drain waits for this workload's starting pods, and their eviction would make it begin again.
  const taken = leaving > 0 ? count.pods.filter(({ terminating }) => !terminating) : count.available
  const own = taken.filter(isOnNode).length
  return own === 0 || isAtRest || open.length + leaving + own <= allowedLoss(count, gaps, limit)
}

/** The drain can wait for a starting pod while it moves the others. The wait for a budget would use up its time limit. */
function isLeftToDrain({ cause, pod }: Gap, { id }: Count, demand: Demand, limit: Limit): boolean {
  if (demand.hasWaited) return cause !== 'needsNode'
  const drainSetsPace = demand.isEvicted && limit.by === 'spec' && !isDaemonSet(id)
  const startsOnNode = cause === 'starting' && !!pod?.nodeName && !pod.terminating && !pod.ready
  return demand.fillsSlot && drainSetsPace && startsOnNode
}

/** Counts the pods that earlier nodes are about to take, unless the API server keeps their evictions within a budget. */
function leavingAhead({ id, available }: Count, { ahead, isEvicted }: Demand, { budget }: Limit): number {
  const isEnforced = budget !== undefined && isEvicted
  return isEnforced || isDaemonSet(id) ? 0 : available.filter(({ nodeName }) => ahead.has(nodeName ?? '')).length
}

/** Returns how many pods may be unavailable, apart from lasting damage. A budget counts that damage too. */
export function allowedLoss(count: Count, healing: readonly Gap[], { budget, atOnce }: Limit): number {
  const size = sizeAfter(count, healing)
  return atOnce(size) - (budget === undefined ? 0 : count.wanted - size)
}

/** A DaemonSet on a few nodes can be the ingress of the whole cluster. */
function takesLastOfDaemonSet({ id, pods, available }: Count, { node, ahead, away, isEvicted }: Demand): boolean {
  const isGoing = ({ nodeName }: PodRecord): boolean => ahead.has(nodeName ?? '') || away.includes(nodeName ?? '')
  if (!isDaemonSet(id) || !isEvicted || !pods.some(isGoing)) return false
  const left = available.filter((pod) => !isGoing(pod))
  return left.length > 0 && left.every(({ nodeName }) => nodeName === node)
}

/** True if no node may begin. `back` is set if the rollout has disturbed the workload, and its nodes are all back. */
export function holdsRollout(judged: Judged, back: OpenWorkload | undefined): boolean {
  const { id, verdict, ready, gaps, past, around } = judged
  if (verdict !== 'recovering') return verdict === 'harmed'
  if (judged.had === null || gaps.every((gap) => awaitsUncordon(gap, judged))) return false

  const isDown = ready === 0
  const lacksOnlyUncreated = gaps.every(({ pod }) => pod === null)
  const isBeingDrained = back === undefined && past.evicted !== undefined
  if (lacksOnlyUncreated) return isDown && !isOfOperator(id) && !isBeingDrained
  if (back === undefined) return false

  // Some node is always in progress, so a pod without room would never count as failing.
  const isOverdue = ({ pod }: Gap): boolean => pod?.nodeName === null && failingSeconds(pod) >= around.timeoutSeconds
  return isDown || back.inPlace === true || gapsWith(judged, 'needsNode').some(isOverdue)
}

/** True once the evicted pods are back, or are missing for another reason. */
export function hasRecovered(count: Count): boolean {
  return count.ready >= (count.past.evicted?.ready ?? count.wanted) || !has(count, 'starting', 'needsNode', 'blamed')
}

/** Returns what must return after the change of a node. */
export function beforeEviction(count: Count): Disturbed {
  const { id, wanted, workload, available, around } = count
  const template = available[0] && { template: templateOf(available[0]) }
  const ready = count.had === null ? 0 : sizeAfter(count, gapsInLimit(count))
  const node = wanted === 1 && available[0]?.nodeName
  return { id, ready, wanted, revision: workload.revision, atMs: around.nowMs, ...template, ...(node && { node }) }
}
