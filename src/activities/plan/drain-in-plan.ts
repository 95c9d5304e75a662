// The checks of a job that only drains nodes. Each finds nothing for another job.

import { failure } from '../../api/failures.ts'
import { rolesOf } from '../../core/cluster/drain-roles.ts'
import { heldByDeadNode, outOfService } from '../../core/drain/dead-node.ts'
import { podVerdict } from '../../core/drain/filters.ts'
import {
  expectedFailure,
  type Finding,
  failingAt,
  sayFinding,
  warning,
  withRemedies,
} from '../../core/findings/finding.ts'
import { nodesDuring } from '../../core/forecast/future-nodes.ts'
import { deschedulerFindings, doubtInPlan, knownDoubts } from '../../core/forecast/move-doubts.ts'
import type { MoveFacts } from '../../core/forecast/old-nodes.ts'
import { freshAmong, startingFindings, whyStarting } from '../../core/forecast/starting-nodes.ts'
import { hasNoMachines, isMove } from '../../core/model/node-drain.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { belongsToNode } from '../../core/workloads/room.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { drainRightsRefusals } from '../../ports/drain-rights.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { withPauses } from '../run/with-pauses.ts'
import { type PlanPods, readPlanPods } from '../workloads/plan-pods.ts'
import type { PlanInput } from './check-input.ts'
import { readMove } from './read-move.ts'

/** Throws `NotAllowed`, and names all missing rights. */
export async function mustHaveRightsOfDrain({ world, holder, target, connections, attempt }: Step): Promise<void> {
  if (!hasNoMachines(target)) return
  const asker = world.isInCommand ? JSON.stringify(target.kubernetes) : holder
  const missing = await drainRightsRefusals(connections, target.kubernetes.namespace, attempt.signal, asker)
  const refusals = missing.map(sayFinding)
  if (refusals.length > 0) throw failure('NotAllowed', `${refusals.join('. ')}. Nothing was changed`, refusals)
}

/** Says what a move would wait for at `nowMs`. It reads the templates only once, because they need dry runs. */
export function startingReader(
  step: Step,
  spec: RolloutSpec,
): (facts: ClusterFacts, nowMs: number) => Promise<string[]> {
  const [drain = {}, policy, workloads] = [spec.job?.drain, spec.drain, workloadPolicy(spec)]
  let move: MoveFacts | undefined
  return async (facts, nowMs) => {
    const { sources, targets } = rolesOf(facts.members)
    const fresh = freshAmong(targets, workloads.timeoutSeconds, nowMs)
    if (sources.length === 0 || fresh.length === 0) return []
    move ??= await readMove(step, facts, drain, workloads, policy)
    const { pods } = await readPlanPods(step, true, facts.nodes, spec)
    return withPauses(step.attempt, whyStarting({ ...move, nodes: facts.nodes, pods, policy }, fresh))
  }
}

/** Returns what the forecast may assume: the selected nodes take no pod, and the pods that stay there keep running. */
export function withClosedNodes(spec: RolloutSpec, facts: ClusterFacts, found: PlanPods): [ClusterFacts, PlanPods] {
  const drain = spec.job?.drain
  if (drain === undefined) return [facts, found]

  const roles = rolesOf(facts.members)
  const closed = new Set<string | null>(roles.sources.map(({ name }) => name))
  const isSkipped = (pod: PodRecord): boolean =>
    podVerdict(pod, spec.drain, { daemonSets: new Set(), silentSeconds: 0 }).kind === 'skip'
  const pods = found.pods.filter((pod) => !closed.has(pod.nodeName) || !(belongsToNode(pod) || isSkipped(pod)))
  return [
    { ...facts, nodes: nodesDuring(drain, facts.nodes, roles.sources) },
    { ...found, pods },
  ]
}

export async function nodesOfDrain({ step, spec, facts, workloads }: PlanInput): Promise<Finding[]> {
  if (spec.job?.drain === undefined) return []
  const { sources } = rolesOf(facts.members)
  const servers = sayNames(
    sources.flatMap(({ name, controlPlane, etcdRole }) => (controlPlane || etcdRole ? name : [])),
  )
  const etcd = `${servers} runs the control plane, and noderoll has not checked etcd`
  const dead = sources.flatMap((node) => {
    const why = heldByDeadNode(node, workloads.pods.on(node.name))
    return why
      ? failingAt('drain', withRemedies(expectedFailure('deadNode', node.name, why), [outOfService(node.name)]))
      : []
  })
  return [
    ...(servers ? [warning('etcdUnchecked', servers, etcd, 'check its quorum before you stop that machine')] : []),
    ...dead,
    ...(isMove(spec.job.drain) ? await moveFindings(step, spec, facts, workloads.trial.after) : []),
  ]
}

async function moveFindings(step: Step, spec: RolloutSpec, facts: ClusterFacts, after: PodLookup): Promise<Finding[]> {
  const move = await readMove(step, facts, spec.job?.drain ?? {}, workloadPolicy(spec), spec.drain)
  const doubts = knownDoubts({ ...move, after }).doubts.map(doubtInPlan)
  return [...deschedulerFindings(move.templates ?? []), ...startingFindings(move.drain), ...doubts]
}
