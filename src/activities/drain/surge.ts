import { detachChange, handBackChange, hasMoveMarks, isInSurge, type PodChange } from '../../core/drain/detached.ts'
import { isInSkip } from '../../core/drain/filters.ts'
import { servedWorkload } from '../../core/drain/left-down.ts'
import { isMovable } from '../../core/drain/start-first.ts'
import { TO_GET_A_NODE_SECONDS } from '../../core/drain/successor-patience.ts'
import { needsAllPods, type SurgeFacts, surgeOf, whySurgeStays } from '../../core/drain/surge.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isMaintenance } from '../../core/model/node-drain.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { minorOf } from '../../core/model/version.ts'
import { limitOf } from '../../core/workloads/limit.ts'
import { isServing, timingOf } from '../../core/workloads/pod-health.ts'
import { DEFAULT_POLICY, isFinished } from '../../core/workloads/workload.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { DrainContext } from './drain-context.ts'
import type { LastPods } from './last-pods.ts'
import { moveObstacles } from './move-obstacles.ts'
import type { Pacer } from './pacer.ts'
import type { Proofs } from './proofs.ts'
import type { StartingPods } from './starting-pods.ts'
import { deploymentOf, PODS_AT_ONCE, SUCCESSOR_CHECK_MS } from './successors.ts'

/** The drains of a maintenance begin within this time, unless a limit makes them take turns. */
const ALL_BEGUN_MS = 10_000
/** In older versions, a pod without a controller can keep its budget from allowing any eviction. */
const OLDEST_KUBERNETES = 1024
const WAITS = 'waiting for a successor'

/** Detaches up to `maxSurge` pods of a Deployment, on all nodes together. The pace then decides when they leave. */
export function surge(
  { step, input, node }: DrainContext,
  pacing: Pacer,
  proofs: Proofs,
  last: LastPods,
  starting: StartingPods | undefined,
): (due: readonly PodRecord[]) => Promise<ReadonlyMap<string, string>> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const workloads = input.pace?.policy ?? { ...DEFAULT_POLICY, recovery: 'ignore' }
  const [timing, drain] = [timingOf(workloads), input.pace?.change?.drain]
  const isOld = (minorOf(node.current.kubeletVersion ?? null) ?? Infinity) < OLDEST_KUBERNETES
  const checks = new Map<string, { readonly atMs: number; readonly why: string | null }>()
  const bounds = new Map<string, number>()
  const placedAtMs = new Map<string, number>()
  const refused = new Set<string>()
  return async (due) => {
    const own = due.filter((pod) => isInSurge(pod) || (input.policy.startFirst === 'auto' && mayJoin(pod)))
    const errors: unknown[] = []
    // Let all requests end before an error ends the drain. A late patch could otherwise follow the undo.
    await inParallel(own, PODS_AT_ONCE, async (pod) => {
      const before = checks.get(pod.uid)
      if (errors.length > 0 || (before && performance.now() - before.atMs < SUCCESSOR_CHECK_MS)) return
      const why = await advance(pod).catch((error: unknown) => {
        if (!(error instanceof PortError)) errors.push(error)
        else if (!isTemporary(error)) refused.add(pod.uid)
        return isInSurge(pod) && !refused.has(pod.uid) ? WAITS : null
      })
      checks.set(pod.uid, { atMs: performance.now(), why })
    })
    if (errors.length > 0) throw errors[0]
    return new Map(own.flatMap(({ uid }) => [checks.get(uid)?.why ?? []].flat().map((why) => [uid, why] as const)))
  }

  /** A pod that has got its label back keeps the other marks. */
  function mayJoin(pod: PodRecord): boolean {
    return isMovable(pod) && !hasMoveMarks(pod) && !refused.has(pod.uid)
  }

  function isDrained(one: NodeRecord): boolean {
    const isOpening = isMaintenance(drain) && step.attempt.sinceScheduledMs() < ALL_BEGUN_MS
    const isDue = one.marks.attempt !== null || (isOpening && drainMarkOf(one)?.state === 'closed')
    return one.name === node.current.name || (one.unschedulable && isDue && one.marks.quarantine === null)
  }

  async function advance(pod: PodRecord): Promise<string | null> {
    const [id, reader] = [servedWorkload(pod) ?? '', pacing.reader()]
    const replicas = (await reader.workload(id))?.wanted ?? 0
    if (replicas <= (isInSurge(pod) ? 0 : 1)) return null
    const budgets = await reader.budgetsFor([pod])
    const [all, nodes] = await Promise.all([cluster.allPods('recent', signal), cluster.recentNodes(signal)])
    const pods = all.of(id).filter((one) => !one.terminating && !isFinished(one))
    const places = new Set(pods.map(({ nodeName }) => nodeName))
    const drained = new Set(nodes.flatMap((one) => (places.has(one.name) && isDrained(one) ? one.name : [])))
    const leaving = pods.filter((one) => isServing(one) && drained.has(one.nodeName ?? ''))
    const first = all.detachedOf(id).filter(({ terminating }) => !terminating)
    const limit = limitOf([pod, ...pods], { budgets, workloads })
    const facts = { replicas, limit, pods, leaving, detached: first.length, timing, drain }
    if (isInSurge(pod)) {
      if (await handsBack(pod, facts)) return WAITS
      const mayFail = isInSkip(pod, workloads) || input.pace?.change?.accepted.includes(id) || pacing.isForced()
      return isServing(pod) && !mayFail ? whySurgeStays(facts, await proofs.read(nodes)) : null
    }
    if (first.some(({ uid }) => uid === pod.uid)) return WAITS
    // Each drain sees the same order, so they agree without a lock.
    const ahead = first.length + leaving.filter(({ uid }) => uid < pod.uid).length
    const hasRoom = last.surelyMoves(pod) && !drain?.tied?.includes(id)
    if (ahead >= surgeOf(pod, facts) || !((hasRoom && !isOld) || needsAllPods(facts))) return null
    const key = `${id} ${replicas}`
    if (!bounds.has(key)) {
      const others = needsAllPods(facts) ? [] : nodes.filter(isDrained).flatMap(({ name }) => all.on(name))
      const move = { id, node: node.current.name, serving: pods, pod, others }
      const { obstacles } = await moveObstacles(step, [move], { ...input.policy, startFirst: [] })
      bounds.set(key, obstacles.size > 0 ? 0 : ((await deploymentOf(step, pod))?.maxSurge ?? 0))
      // Other drains have gone on during the reads.
      return advance(pod)
    }
    if (ahead >= (bounds.get(key) ?? 0) || starting?.room === 0) return null
    starting?.take()
    await patch(pod, detachChange(pod, 'surge'))
    return WAITS
  }

  /** The old pod may be what keeps its successor from a node or a quota. Under a budget for all pods, it cannot leave first. */
  async function handsBack(pod: PodRecord, facts: SurgeFacts): Promise<boolean> {
    const isPlaced = facts.pods.filter(({ nodeName }) => nodeName !== null).length >= facts.replicas
    if (isPlaced || needsAllPods(facts) || !placedAtMs.has(pod.uid)) placedAtMs.set(pod.uid, performance.now())
    if (performance.now() - (placedAtMs.get(pod.uid) ?? 0) < TO_GET_A_NODE_SECONDS * 1000) return false
    await patch(pod, handBackChange(pod))
    return true
  }

  async function patch(pod: PodRecord, change: PodChange): Promise<void> {
    await node.mustBeMine()
    step.attempt.mayStillAct()
    await cluster.patchPod(pod, change, signal)
  }
}
