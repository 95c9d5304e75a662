import type { Member } from '../../../core/model/member.ts'
import { groupMembers, mayHaveUnknownNode } from '../../../core/strategies/replace/group-members.ts'
import { type ClusterFacts, readFacts } from '../../cluster/facts.ts'
import { mayHoldData } from '../../data/data-loss.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { removeUnused } from './adjust-group.ts'

/** Returns true if it has deleted the machine. It reads the machine again, because its node may just have joined. */
export async function removeIfUseless(step: LeaseStep, groupId: string, machineId: string): Promise<boolean> {
  const facts = await readFacts(step, [], 'now')
  const member = groupMembers(groupId, facts).find(({ machine }) => machine.id === machineId)
  if (member === undefined || !(await isUseless(step, member, facts)) || (await mayHoldData(step, member))) return false
  await removeUnused(step, groupId, machineId)
  return true
}

/** True if the node is not Ready and runs no pods, so that noderoll can delete its machine without a drain. */
async function isUseless(
  { connections, attempt }: LeaseStep,
  { node, machine }: Member,
  facts: ClusterFacts,
): Promise<boolean> {
  if (node === null) return !mayHaveUnknownNode(machine, facts)
  if (node.ready === 'ready') return false
  const pods = await connections.cluster.podsOn(node.name, attempt.signal)
  return pods.every(({ controller, mirror }) => mirror || controller?.kind === 'DaemonSet')
}
