import type { RolloutActivities } from '../../api/activities.ts'
import type { RolloutFacts } from '../../core/choice/work.ts'
import { isOutOfDate, type Member } from '../../core/model/member.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import { type ReadNodes, readFacts } from '../cluster/facts.ts'
import { rolloutFacts } from '../cluster/rollout-facts.ts'
import type { Step } from '../run/define-step.ts'
import type { ChangedFacts } from '../workloads/changed-facts.ts'
import { changedFactsOf } from '../workloads/changed-facts.ts'
import { withPodOrder } from './pod-order.ts'

export type ChoiceInput = Parameters<RolloutActivities['chooseNodes']>[0]

export interface ChoiceFacts {
  readonly cluster: ClusterFacts
  /** The same machines, with what the goal needs from each. */
  readonly rollout: RolloutFacts
  /** What the open changes have reached so far. */
  readonly changed: ChangedFacts
}

/** Reads the nodes, the machines and the pods. Returns reasons to wait if they allow no choice now. */
export async function readForChoice(
  input: ChoiceInput,
  step: Step,
  readNodes: ReadNodes,
): Promise<ChoiceFacts | { readonly why: readonly string[] }> {
  const { connections, attempt, holder } = step
  const { spec, running } = input
  const [cluster, operation] = await Promise.all([
    readFacts(step, spec.pools, readNodes, readNodes, 'changed'),
    connections.machines.clusterOperation(attempt.signal, 'seconds'),
  ])
  if (readNodes === 'recent' && cluster.members.some((member) => seemsUnchanged(member, running)))
    return readForChoice(input, step, 'now')
  if (operation !== null) return { why: [`the provider is changing the whole cluster (${operation})`] }
  if (cluster.problems.length > 0) return { why: cluster.problems.map(({ where, what }) => `${where} ${what}`) }
  const withoutPods: RolloutFacts = {
    ...(await rolloutFacts(step, spec, cluster)),
    holder,
    running,
  }
  const pods = input.disturbance && (await connections.cluster.allPods('recent', attempt.signal))
  const rollout = pods ? await withPodOrder(step, spec, withoutPods, pods, cluster) : withoutPods
  return { cluster, rollout, changed: changedFactsOf(cluster, spec, { nodes: [] }) }
}

/** True for a machine of a group that should be done. Another worker may have changed it since this one listed it. */
function seemsUnchanged(member: Member, running: ChoiceInput['running']): boolean {
  const { reach, machine } = member
  if (reach !== 'touched' || machine.group === undefined || !isOutOfDate(member)) return false
  return !running.some(({ machineId }) => machineId === machine.id)
}
