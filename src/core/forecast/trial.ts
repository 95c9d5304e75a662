// Tries out the drains of a plan, one after the other, with the answers that each drain will use.

import type { BrokenRule } from '../capacity/cluster-rules.ts'
import { allocatableAfter } from '../capacity/resize.ts'
import { autoscalerAmong } from '../capacity/shortage.ts'
import { type Comebacks, comebacksOf, podsToMove, surelyMoves } from '../drain/comeback.ts'
import { isCritical } from '../drain/order.ts'
import { asReturned, asWorking } from '../drain/ties.ts'
import { NO_MARKS } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import type { Pausable } from '../time/pausable.ts'
import { isServing } from '../workloads/pod-health.ts'
import { ListedPods, type PodLookup, roomNow, takesRoom } from '../workloads/pod-lookup.ts'
import { avoids, hasRoom, less, requestsOf } from '../workloads/room.ts'
import { byWorkload } from '../workloads/workload.ts'
import { type Doubt, doubtsOf } from './doubts.ts'
import type { ImpactFacts, PlannedDrain } from './impact-facts.ts'
import { admitPending, type TriedCluster, waitingForRoom } from './pending-pods.ts'

/** A drain that would leave a workload without any pod until its node is back. */
export interface Outage {
  readonly node: string
  readonly isCertain: boolean
}

export interface DrainTrial {
  readonly outages: ReadonlyMap<WorkloadId, Outage>
  /** The pods that stay Pending until their node is back. Each has the name of that node. */
  readonly tied: readonly PodRecord[]
  /** By UID, the rule that keeps a tied pod from each node with room. */
  readonly broken: ReadonlyMap<string, BrokenRule>
  /** The pods with a node, after the last drain. */
  readonly after: PodLookup
  /** The UIDs of the tied pods that may still find room: after an earlier drain, by a new node, or by preemption. */
  readonly guessed: ReadonlySet<string>
  /** The UIDs of the pods that may find no room if all pods of their node leave at once. */
  readonly contested: ReadonlySet<string>
  /** By UID, why a pod may stay Pending although the trial has found a node for it. */
  readonly doubts: ReadonlyMap<string, Doubt>
  /** True if the room is short at a time when noderoll cannot know where each pod is. */
  readonly dependsOnScheduler: boolean
  /** The highest priority of the pods that may find no room. The scheduler preempts lower ones, also despite a budget. */
  readonly preemptsBelow: number
  /** The tied pods whose room can go to pods that are Pending already. */
  readonly displaced: readonly PodRecord[]
}

export function* tryDrains(facts: Omit<ImpactFacts, 'obstacles'>): Pausable<DrainTrial> {
  const pods = new ListedPods(facts.pods.filter(({ nodeName }) => nodeName !== null))
  // The nodes of a job that only drains do not return.
  const closedIfDrained = (node: NodeRecord): NodeRecord =>
    facts.drain && facts.drains.has(node.name) ? { ...node, unschedulable: true, marks: NO_MARKS } : node
  const rooms = new Map(facts.nodes.map((node) => [node.name, roomNow(asReturned(closedIfDrained(node)), pods)]))
  const broken = new Map<string, BrokenRule>()
  const doubts = yield* doubtsOf(facts, new ListedPods(facts.pods))
  const hasAutoscaler = autoscalerAmong(facts.pods) !== null
  const lowest = facts.pods.filter(takesRoom).reduce((least, { priority }) => Math.min(least, priority), Infinity)
  const mayPreempt = ({ priority }: PodRecord): boolean => priority > lowest
  const [outages, guessed, tied] = [new Map<WorkloadId, Outage>(), new Set<string>(), [] as PodRecord[]]
  const [queue, displaced] = [yield* waitingForRoom(facts.pods, [...rooms.values()]), [] as PodRecord[]]
  // A node of a job that only drains does not return, so its pods still wait during the next drain.
  const [contested, waiting] = [new Set<string>(), new Set<string>()]
  let [isFirst, wasShort, dependsOnScheduler] = [true, false, false]
  let preemptsBelow = -Infinity

  for (const [name, drain] of [...facts.drains].filter(([, { hasSpare }]) => !hasSpare)) {
    const leaving = podsToMove([name], pods, facts.policy)
    const others = [...rooms.values()].filter(({ node }) => node.name !== name)
    const found = comebacksOf(leaving, {
      ...facts,
      nodes: others.map(({ node }) => node),
      free: { rooms: others, away: [rooms.get(name)?.node ?? []].flat(), pods },
    })
    // An anti-affinity keeps a pod from nodes of any size.
    const isKeptApart = (pod: PodRecord): boolean =>
      pod.avoids.length > 0 || others.some((room) => hasRoom(pod, room) && room.pods().some((one) => avoids(one, pod)))
    const crowded = found.unsure.filter((pod) => found.isScarce || !isKeptApart(pod))
    for (const { uid } of crowded) contested.add(uid)
    const staysForSure = (pod: PodRecord): boolean => {
      const comeback = found.byUid.get(pod.uid)
      if (comeback?.kind !== 'onlyHere') return false
      return comeback.lacks === 'node' || (isFirst && !hasAutoscaler && !mayPreempt(pod))
    }
    for (const [id, own] of atRisk(leaving, found, pods, facts.policy, waiting))
      if (!outages.get(id)?.isCertain) outages.set(id, { node: name, isCertain: own.every(staysForSure) })
    const staying = leaving.filter(({ uid }) => found.byUid.get(uid)?.kind === 'onlyHere')
    tied.push(...staying)
    if (facts.drain) for (const { uid } of staying) waiting.add(uid)
    for (const [uid, one] of found.byUid) if (one.kind === 'onlyHere' && one.broken) broken.set(uid, one.broken)
    for (const { uid } of staying.filter((pod) => !staysForSure(pod))) guessed.add(uid)

    const isShort: boolean = crowded.length > 0 || (wasShort && drain.newSizes.size === 0)
    dependsOnScheduler ||= (isShort && !isFirst) || crowded.some(mayPreempt)
    preemptsBelow = Math.max(preemptsBelow, ...crowded.map(({ priority }) => priority))
    ;[isFirst, wasShort] = [false, isShort]
    carryOut(name, drain, leaving, found, { pods, rooms })
    displaced.push(...admitPending(name, queue, staying, { pods, rooms }))
    yield
  }
  return {
    outages,
    tied,
    broken,
    after: pods,
    guessed,
    contested,
    doubts,
    dependsOnScheduler,
    preemptsBelow,
    displaced,
  }
}

/** Returns the UIDs of the pods that a budget may miss until their node is back. Those in `guessed` are not certain. */
export function waitingPods(trial: DrainTrial, doubted: readonly string[]): Record<'tied' | 'guessed', Set<string>> {
  const tied = new Set(trial.tied.map(({ uid }) => uid))
  return {
    tied: new Set([...tied, ...doubted]),
    guessed: new Set([...trial.guessed, ...doubted.filter((uid) => !tied.has(uid))]),
  }
}

/** Returns the workloads that have all their Ready pods in this drain, and none that is sure of another node. */
function atRisk(
  leaving: readonly PodRecord[],
  { byUid, unsure }: Comebacks,
  pods: PodLookup,
  { order }: DrainPolicy,
  waiting: ReadonlySet<string>,
): [WorkloadId, PodRecord[]][] {
  // `drain.order` goes before the urgency of a pod.
  const goesByUrgency = (pod: PodRecord): boolean => order.by === 'criticalLast' && !isCritical(pod)
  const isSafe = (pod: PodRecord): boolean =>
    surelyMoves(byUid.get(pod.uid)) && (goesByUrgency(pod) || !unsure.includes(pod))
  return [...byWorkload(leaving.filter(isServing))].filter(
    ([id, own]) =>
      !own.some(isSafe) && own.length === pods.of(id).filter((pod) => isServing(pod) && !waiting.has(pod.uid)).length,
  )
}

/** Moves the pods that have found room, and gives the node its new size. */
function carryOut(
  name: string,
  { size, newSizes }: PlannedDrain,
  leaving: readonly PodRecord[],
  { byUid }: Comebacks,
  { pods, rooms }: TriedCluster,
): void {
  for (const pod of leaving) {
    const comeback = byUid.get(pod.uid)
    const target = comeback?.kind === 'elsewhere' ? rooms.get(comeback.node ?? '') : undefined
    if (target === undefined) continue
    pods.move(pod, target.node.name)
    rooms.set(target.node.name, { ...target, free: less(target.free, requestsOf([pod])) })
  }
  const [node, [newSize]] = [rooms.get(name)?.node, newSizes.values()]
  if (node === undefined) return
  const resized = newSize === undefined ? node : { ...node, allocatable: allocatableAfter(node, size, newSize) }
  rooms.set(name, roomNow(asWorking(resized), pods))
}
