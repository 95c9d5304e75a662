import { selectsPod } from '../drain/disruption-budgets.js'
import { doNotDisruptKey } from '../drain/do-not-disrupt.js'
import { isAwaitedJob, podVerdict } from '../drain/filters.js'
import { operatorKind } from '../drain/operator-budgets.js'
import { graceSecondsOf, timeForGrace } from '../drain/slow-pods.js'
import { type Finding, failingAt, impact, withRemedies } from '../findings/finding.js'
import { type PodRecord, podName } from '../model/pods.js'
import { downWorkloads, exposedWorkloads, isToMove, repellingPods, whyNotMoved } from './down-workloads.js'
import type { ImpactFacts, PlannedDrain } from './impact-facts.js'
import { freeAfterResize, isEnough, mayFit, type Room, roomOn, sayResources } from './room.js'
import { isFinished, workloadOf } from './workload.js'

const MOST_OF_A_KIND = 20
/** The API server gives this value to each pod without one, so it says nothing about the pod. */
const DEFAULT_GRACE_SECONDS = 30

/** Describes what the planned drains do to the pods, the most serious effects first. */
export function planImpact(facts: ImpactFacts): Finding[] {
  const rooms = roomsOf(facts)
  return [
    ...firstOf(refusedPods(facts), 'the drains will refuse more pods').map((one) => failingAt('drain', one)),
    ...firstOf(tooLargePods(facts, rooms), 'more pods do not fit on the new size'),
    ...firstOf(downWorkloads(facts, rooms), 'more workloads will be down'),
    ...firstOf(runningJobs(facts), 'the drains will end more jobs'),
    ...firstOf(awaitedJobs(facts), 'the drains will wait for more jobs'),
    ...firstOf(longGracePeriods(facts), 'more pods may need longer than drain.timeout to stop'),
    ...firstOf(repellingPods(facts, rooms), 'drain.startFirst does not apply to more pods'),
    ...firstOf(protectedPods(facts), 'more pods ask not to be disrupted'),
    ...firstOf(podsWithoutRoom(facts, rooms), 'more pods fit on no other node'),
  ]
}

/** Returns the UIDs of the pods whose successors `drain.startFirst: auto` can start first. */
export function movedPods(facts: ImpactFacts): Set<string> {
  const rooms = roomsOf(facts)
  const moved = exposedWorkloads(facts).filter((one) => isToMove(one, facts) && whyNotMoved(one, facts, rooms) === null)
  return new Set(moved.flatMap(({ serving }) => serving.map(({ uid }) => uid)))
}

function roomsOf({ nodes, pods }: ImpactFacts): Room[] {
  const podsOn = new Map(nodes.map(({ name }) => [name, [] as PodRecord[]]))
  for (const pod of pods) if (!isFinished(pod)) podsOn.get(pod.nodeName ?? '')?.push(pod)
  return nodes.map((node) => roomOn(node, podsOn.get(node.name) ?? []))
}

function firstOf(lines: Iterable<Finding>, more: string): Finding[] {
  const first: Finding[] = []
  for (const line of lines) {
    if (first.length === MOST_OF_A_KIND)
      return [...first, impact(line.code, 'cluster', `${more}; the plan names only the first ${MOST_OF_A_KIND}`)]
    first.push(line)
  }
  return first
}

function* refusedPods(facts: ImpactFacts): Iterable<Finding> {
  for (const pod of facts.pods.filter(({ nodeName }) => facts.drains.has(nodeName ?? ''))) {
    const verdict = podVerdict(pod, facts.policy, facts)
    if (verdict.kind === 'refuse')
      yield impact(
        'podRefused',
        podName(pod),
        `noderoll will refuse to drain ${pod.nodeName}: pod ${podName(pod)} ${verdict.why}`,
      )
  }
}

function* protectedPods(facts: ImpactFacts): Iterable<Finding> {
  for (const pod of facts.pods.filter(({ nodeName }) => facts.drains.has(nodeName ?? ''))) {
    const key = doNotDisruptKey(pod)
    if (key === null || isFinished(pod) || pod.terminating) continue
    const { kind } = podVerdict(pod, facts.policy, facts)
    const has = `pod ${podName(pod)} on ${pod.nodeName} has the annotation ${key}`
    if (kind === 'wait')
      yield impact('protectedPodAwaited', podName(pod), `${has}: the drain will wait for it until drain.timeout`)
    if (kind === 'evict')
      yield impact(
        'protectedPodEvicted',
        podName(pod),
        `${has}, but noderoll will evict it`,
        'To wait for it, set drain.doNotDisrupt to wait',
      )
  }
}

/** `protectedPods` names the jobs that have an annotation. */
function* runningJobs(facts: ImpactFacts): Iterable<Finding> {
  for (const pod of facts.pods.filter(({ nodeName, runsToEnd }) => runsToEnd && facts.drains.has(nodeName ?? ''))) {
    if (!pod.hasStarted || isFinished(pod) || doNotDisruptKey(pod) !== null) continue
    if (podVerdict(pod, facts.policy, facts).kind !== 'evict') continue
    // An operator can turn off the restarts of a server that never ends. It then protects that pod with a budget.
    if (operatorKind(pod.controller) !== null && facts.budgets.some((budget) => selectsPod(budget, pod))) continue
    yield impact(
      'jobEnds',
      podName(pod),
      `pod ${podName(pod)} on ${pod.nodeName} runs a job, and its eviction will end that job`,
      'To let it finish, select it in drain.waitCompleted',
    )
  }
}

function* awaitedJobs(facts: ImpactFacts): Iterable<Finding> {
  for (const pod of facts.pods.filter(
    (one) => isAwaitedJob(one, facts.policy) && facts.drains.has(one.nodeName ?? ''),
  )) {
    if (pod.terminating || podVerdict(pod, facts.policy, facts).kind !== 'wait') continue
    yield impact(
      'jobAwaited',
      podName(pod),
      `pod ${podName(pod)} on ${pod.nodeName} runs a job without a controller: the drain will wait for it until drain.timeout`,
    )
  }
}

/** Names one pod of each workload. Most pods stop long before the end of their grace period, so this predicts nothing. */
function* longGracePeriods(facts: ImpactFacts): Iterable<Finding> {
  const { policy } = facts
  const named = new Set<string>()
  for (const pod of facts.pods.filter((one) => graceSecondsOf(one, policy) >= policy.timeoutSeconds)) {
    const id = workloadOf(pod) ?? pod.uid
    if (named.has(id) || !facts.drains.has(pod.nodeName ?? '') || isFinished(pod)) continue
    if (graceSecondsOf(pod, policy) === DEFAULT_GRACE_SECONDS || podVerdict(pod, policy, facts).kind !== 'evict')
      continue
    named.add(id)
    const why = `pod ${podName(pod)} on ${pod.nodeName} may need longer to stop than its drain may take`
    yield withRemedies(impact('longGracePeriod', podName(pod), why), [timeForGrace(pod, policy)])
  }
}

function* tooLargePods(facts: ImpactFacts, rooms: readonly Room[]): Iterable<Finding> {
  for (const { pod, room, drain } of movingPods(facts, rooms)) {
    for (const [offering, size] of drain.newSizes) {
      const free = freeAfterResize(room, drain.size, size)
      if (isEnough(free, pod)) continue
      const amounts = `it requests ${sayResources(pod.requests)}, and the empty node has about ${sayResources(free)}`
      yield impact(
        'podTooLarge',
        podName(pod),
        `pod ${podName(pod)} will not fit on ${room.node.name} with offering ${offering}: ${amounts}`,
      )
    }
  }
}

function* podsWithoutRoom(facts: ImpactFacts, rooms: readonly Room[]): Iterable<Finding> {
  // Search once for all pods with the same needs. Of two nodes that fit, at least one is another node.
  const found = new Map<string, readonly Room[]>()
  for (const { pod, room, drain } of movingPods(facts, rooms)) {
    if (drain.hasSpare) continue
    const needs = JSON.stringify([
      pod.namespace,
      pod.requests,
      pod.tolerations,
      pod.nodeTerms,
      pod.volumes?.map(({ nodeTerms }) => nodeTerms),
      pod.avoids,
      pod.hostPorts,
    ])
    const fitting = found.get(needs) ?? twoThatFit(pod, rooms)
    found.set(needs, fitting)
    if (fitting.every((other) => other === room))
      yield impact(
        'podWithoutRoom',
        podName(pod),
        `pod ${podName(pod)} fits on no other node now: it will stay Pending while ${room.node.name} is out of service`,
      )
  }
}

function twoThatFit(pod: PodRecord, rooms: readonly Room[]): Room[] {
  const fitting: Room[] = []
  for (const room of rooms) {
    if (mayFit(pod, room)) fitting.push(room)
    if (fitting.length === 2) break
  }
  return fitting
}

/** Yields the pods that a drain evicts and a controller creates again. */
function* movingPods(
  facts: ImpactFacts,
  rooms: readonly Room[],
): Iterable<{ pod: PodRecord; room: Room; drain: PlannedDrain }> {
  for (const room of rooms) {
    const drain = facts.drains.get(room.node.name)
    if (drain === undefined) continue
    for (const pod of room.pods)
      if (pod.controller !== null && podVerdict(pod, facts.policy, facts).kind === 'evict') yield { pod, room, drain }
  }
}
