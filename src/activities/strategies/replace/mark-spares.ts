import { matchMachines } from '../../../core/cluster/membership.ts'
import { markSpareChange, unmarkSpareChange } from '../../../core/groups/spare-mark.ts'
import type { NodeRecord } from '../../../core/model/node.ts'
import { addedMachines } from '../../../core/model/record.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import type { ClusterFacts } from '../../cluster/facts.ts'
import { changeNode } from '../../node/change-node.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { SharedWrites } from './shared-writes.ts'

const WRITES_AT_ONCE = 10

const writes = new SharedWrites()

/** Protects the new nodes of a group from cluster-autoscaler. It deletes by id, so the provider's protection fails. */
export async function markSpares(
  step: LeaseStep,
  groupId: string,
  { nodes, machines, record }: Pick<ClusterFacts, 'nodes' | 'machines' | 'record'>,
): Promise<void> {
  const added = addedMachines(record.value.groups, machines)
  const spares = machines.filter(({ id, group }) => group?.id === groupId && added.has(id))
  const unmarked = nodes.filter((node) => markSpareChange(node) !== null)
  const machinesOf = matchMachines(unmarked, spares)
  const due = unmarked.filter(({ name }) => machinesOf.get(name)?.length === 1)
  await inParallel(due, WRITES_AT_ONCE, (node) => markOnce(step, node))
}

function markOnce(step: LeaseStep, node: NodeRecord): Promise<unknown> {
  return writes.join(node.uid, async () => {
    await step.mustHoldLease()
    return changeNode(step, node.name, (now) => ({ change: markSpareChange(now) }))
  })
}

/** Also removes the annotations that a terminated rollout has left. */
export async function unmarkSpares(step: LeaseStep, nodes: readonly NodeRecord[]): Promise<void> {
  await inParallel(nodes.filter(unmarkSpareChange), WRITES_AT_ONCE, (node) =>
    changeNode(step, node.name, (now) => ({ change: unmarkSpareChange(now) }), node),
  )
}
