import { isMovable } from '../drain/start-first.ts'
import { needsAllPods, surgeOf } from '../drain/surge.ts'
import { limitOf } from '../workloads/limit.ts'
import { isServing, timingOf } from '../workloads/pod-health.ts'
import { byWorkload } from '../workloads/workload.ts'
import { type Exposed, exposedWorkloads, wouldMove } from './down-workloads.ts'
import { type ImpactFacts, isEvicted } from './impact-facts.ts'

type Facts = Omit<ImpactFacts, 'obstacles'>

/** Returns the workloads whose new pods `drain.startFirst: auto` would try to start first. */
export function movableWorkloads(facts: Facts): Exposed[] {
  return [...exposedWorkloads(facts).filter((one) => wouldMove(one, facts)), ...surgingWorkloads(facts)]
}

export function surgingWorkloads(facts: Facts): Exposed[] {
  const drained = facts.pods.filter(({ nodeName }) => facts.drains.has(nodeName ?? ''))
  const [moving, timing] = [byWorkload(drained.filter(isMovable)), timingOf(facts.workloads)]
  // With another setting, only the advice for a budget that needs all pods asks here.
  const drain = facts.policy.startFirst === 'auto' ? facts.drain : undefined
  return [...byWorkload(facts.pods)].flatMap(([id, all]) => {
    const leaving = moving.get(id) ?? []
    const pod = leaving.find((one) => isEvicted(one, facts))
    if (pod === undefined) return []
    const pods = all.filter(({ terminating }) => !terminating)
    const limit = limitOf(pods, facts)
    const surge = { replicas: pods.length, limit, pods, leaving, detached: 0, timing, drain }
    if (surgeOf(pod, surge) <= 0) return []
    const others = needsAllPods(surge) ? [] : drained
    return { id, node: pod.nodeName ?? '', serving: pods.filter(isServing), pod, others }
  })
}
