import { type Batch, type BatchNode, isDrained, type RunningNode, takesDown } from '../../core/choice/batch.js'
import { selectsPod } from '../../core/drain/disruption-budgets.js'
import type { PodRecord } from '../../core/pods.js'
import { sayNames } from '../../core/progress.js'
import type { RolloutSpec } from '../../core/spec.js'
import { maySpare } from '../../core/workloads/allowance.js'
import { hasRelapsed } from '../../core/workloads/baselines.js'
import { followsEviction, placesOf, templateOf, wasBroken } from '../../core/workloads/blame.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import {
  type Disturbance,
  isOverdue,
  MOST_OPEN,
  type OpenWorkload,
  type WorkloadNews,
} from '../../core/workloads/ledger.js'
import {
  availableReplicas,
  byWorkload,
  isDaemonSet,
  isServing,
  lostPods,
  missingPods,
  type Replicas,
  type WorkloadId,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { ReadBudgets } from '../batch/budgets.js'
import type { Step } from '../run/define-step.js'
import { READS_AT_ONCE, type WorkloadOnNode, WorkloadReader } from './workload-reader.js'

export interface WorkloadCheck {
  /** Removes the nodes whose workloads cannot spare their pods now. */
  admit(batch: Batch): Promise<Batch>
  /** Like `admit`, for nodes that ask again before their drain. Removes them only if no node may start at all. */
  admitLater(batch: Batch): Promise<Batch>
  /** Explains in `progress` why slots stay free. */
  notes(): string[]
  news(chosen: readonly BatchNode[]): Promise<WorkloadNews>
}

type Standing = 'recovered' | 'recovering' | 'progressing' | 'holdsRollout'

/** Checks the workloads for one choice of nodes. It reads only those of the candidates and of the latest nodes. */
export async function workloadCheck(
  step: Step,
  spec: RolloutSpec,
  { inProgress, due, occupied }: Disturbance,
  running: readonly RunningNode[],
  readBudgets: ReadBudgets,
  baselines: readonly Disturbed[],
): Promise<WorkloadCheck> {
  const { timeoutSeconds, maxUnavailable } = workloadPolicy(spec)
  const reader = new WorkloadReader(step, spec)
  const standings = await inParallel(due, READS_AT_ONCE, standingOf)
  const idsOf = (standing: Standing) => due.filter((_, index) => standings[index] === standing).map(({ id }) => id)
  const open = new Map<WorkloadId, Replicas>(due.map((one) => [one.id, one]))
  for (const [id, [ready, wanted]] of Object.entries(inProgress)) open.set(id, { ready, wanted })
  for (const id of idsOf('recovered')) open.delete(id)
  const awaited = new Set(open.size >= MOST_OPEN ? open.keys() : idsOf('holdsRollout'))
  const relapsed = new Map<WorkloadId, Disturbed>()
  const isHeld = awaited.size > 0
  const notes = () => (awaited.size === 0 ? [] : [`more nodes wait for the pods of ${sayNames([...awaited])}`])
  return { admit: (batch) => admit(batch, 'now'), admitLater: (batch) => admit(batch, 'later'), notes, news }

  async function standingOf(one: OpenWorkload): Promise<Standing> {
    const now = await reader.workload(one.id)
    const isBack = !(one.id in inProgress)
    if (now === null || lostPods(one, availableReplicas(now)) === 0) return isBack ? 'recovered' : 'progressing'
    if (lostPods(one, now) === 0) return 'progressing'
    if (isBack && (now.ready === 0 || one.inPlace)) return 'holdsRollout'
    if (!isOverdue(one, reader.nowMs - timeoutSeconds * 1000)) return 'recovering'
    const { unready } = await reader.withPods(one.id, now)
    const isStuck = ({ nodeName, ageSeconds }: PodRecord) =>
      (ageSeconds ?? 0) >= timeoutSeconds && !running.some(({ node }) => node === nodeName)
    // The pod of a DaemonSet survives a restart, so its age says nothing while more nodes keep coming back.
    const expected = one.wanted - one.ready + (isDaemonSet(one.id) && !isBack ? running.length : 0)
    return unready.filter(isStuck).length > expected || (isBack && unready.length === 0)
      ? 'holdsRollout'
      : 'progressing'
  }

  async function workloadsOf(node: BatchNode): Promise<WorkloadOnNode[]> {
    return takesDown(node) && node.node !== null ? reader.workloadsOn(node.node) : []
  }

  async function admit(batch: Batch, drains: 'now' | 'later'): Promise<Batch> {
    if (isHeld) return { ...batch, nodes: batch.nodes.filter((node) => !takesDown(node)) }
    const found = await inParallel(batch.nodes, READS_AT_ONCE, workloadsOf)
    const isShared = found.flat().some(({ now: { id } }) => id in inProgress && !isDaemonSet(id))
    const others = isShared ? await inParallel(occupied, READS_AT_ONCE, reader.podsOn) : []
    const leaving = new Map([...byWorkload(others.flat().filter(isServing))].map(([id, pods]) => [id, pods.length]))
    const tracked = new Set(open.keys())
    const nodes: BatchNode[] = []
    for (const [index, node] of batch.nodes.entries()) {
      const workloads = found[index] ?? []
      const spares = await Promise.all(workloads.map((one) => canSpare(one, node, leaving.get(one.now.id) ?? 0)))
      for (const { now } of workloads.filter((_, at) => !spares[at])) awaited.add(now.id)
      if ((drains === 'now' && spares.includes(false)) || tracked.size >= MOST_OPEN) continue
      nodes.push(node)
      for (const { now, pods } of workloads) {
        leaving.set(now.id, (leaving.get(now.id) ?? 0) + pods.filter(isServing).length)
        tracked.add(now.id)
      }
    }
    return { ...batch, nodes }
  }

  async function canSpare(
    { now, available, pods }: WorkloadOnNode,
    node: BatchNode,
    leaving: number,
  ): Promise<boolean> {
    const { id } = now
    // A pod that had recovered can crash later. That must not become the state that the next node starts from.
    const earlier = baselines.find((one) => one.id === id && hasRelapsed(one, now))
    // Pods that are Ready but not available yet count as disturbed, even if the rollout did not cause their start.
    const baseline = open.has(id) ? undefined : (earlier ?? (available < now.ready ? now : undefined))
    if (baseline !== undefined) relapsed.set(id, { ...baseline, hadRecovered: true })
    // This pod can show that the change is not the cause, but only until its node is changed.
    if (earlier !== undefined && pods.some((pod) => mayBeWitness(pod, earlier, now, reader.nowMs))) return false
    if (leaving === 0 && !open.has(id) && baseline === undefined) return true
    const budgets = await readBudgets()
    const budget = budgets.find((one) => pods.some((pod) => selectsPod(one, pod))) ?? null
    // The drain relies on this answer, and another drain may have evicted a pod a moment ago.
    const mayLag = id in inProgress && running.length > 0 && budget === null
    // That drain evicts its next pod as soon as a starting one is Ready. This drain must not take that one meanwhile.
    const counts = (pod: PodRecord): boolean => (mayLag && leaving > 0 ? !pod.terminating : isServing(pod))
    const taken = { pods: pods.filter(counts).length, leaving, nodesInProgress: running.length }
    const demand = { id, before: open.get(id) ?? baseline ?? now, ...taken, budget, isEvicted: isDrained(node) }
    const sparesWith = (count: number): boolean =>
      maySpare({ ...demand, now: availableReplicas({ ...now, available: count }) }, maxUnavailable)
    return sparesWith(available) && (!mayLag || sparesWith(available - (await reader.lagOf(id))))
  }

  async function baselineOf({ now, pods }: WorkloadOnNode): Promise<Disturbed> {
    if (open.has(now.id)) return now
    const serving = pods.find(isServing)
    const known = { ...now, ...(serving && { template: templateOf(serving) }) }
    if (missingPods(now) === 0) return known
    const same = baselines.find((one) => one.id === now.id && missingPods(one) === missingPods(now))
    const own = pods.filter((pod) => !isServing(pod))
    const workload = await reader.workload(now.id)
    const isElsewhere = workload !== null && own.length < missingPods(now)
    // A workload with lasting damage must not cost a list of its pods for each node.
    if (isElsewhere && same?.brokenAt) return { ...known, brokenAt: same.brokenAt }
    return { ...known, brokenAt: placesOf(isElsewhere ? (await reader.withPods(now.id, workload)).unready : own) }
  }

  async function news(chosen: readonly BatchNode[]): Promise<WorkloadNews> {
    const byNode = await inParallel(chosen, READS_AT_ONCE, async (one) => {
      return [one.node, await inParallel(await workloadsOf(one), 1, baselineOf)] as const
    })
    return {
      byNode: Object.fromEntries(byNode.filter(([, workloads]) => workloads.length > 0)),
      recovered: idsOf('recovered'),
      ...(relapsed.size > 0 && { relapsed: [...relapsed.values()] }),
      progressing: idsOf('progressing'),
      awaited: running.length + chosen.length === 0 ? [...awaited] : [],
      warnings: [...reader.warnings],
    }
  }
}

function mayBeWitness(pod: PodRecord, before: Disturbed, now: Disturbed, nowMs: number): boolean {
  return !pod.ready && !pod.terminating && !wasBroken(before, pod) && !followsEviction(pod, before, now, { nowMs })
}
