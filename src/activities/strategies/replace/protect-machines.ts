import type { Machine } from '../../../core/model/machine.ts'
import { addedMachines } from '../../../core/model/record.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import type { ClusterFacts } from '../../cluster/facts.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { SharedWrites } from './shared-writes.ts'

const WRITES_AT_ONCE = 10

const requests = new SharedWrites()

/**
 * Protects the new machines of a group, and the old machine that noderoll drains next. Otherwise, an autoscaler at the
 * provider could delete them without a drain. Returns false if the rate limit delays some requests.
 */
export async function protectMachines(
  step: LeaseStep,
  groupId: string,
  oldId: string,
  { machines, record }: Pick<ClusterFacts, 'machines' | 'record'>,
): Promise<boolean> {
  const { groups } = record.value
  // If it is unknown which machines were protected before, noderoll could not restore that later.
  if (groups?.[groupId]?.protected === undefined) return true
  const added = addedMachines(groups, machines)
  const isOpen = ({ id, group, operation }: Machine) =>
    group?.id === groupId && (added.has(id) || id === oldId) && !group.isProtected && operation === null
  return setProtection(step, machines.filter(isOpen), true)
}

/** Sets whether an autoscaler may delete these machines. Returns false if the rate limit delays some requests. */
export async function setProtection(step: LeaseStep, all: readonly Machine[], isProtected: boolean): Promise<boolean> {
  if (all.length === 0) return true
  const { connections, attempt } = step
  const groups = capabilityOf(connections.machines, 'groups')
  const inTurn = all.filter(({ id }) => (connections.machines.turn?.(id) ?? 0) <= 0)
  await step.mustHoldLease()
  attempt.mayStillAct()
  await inParallel(inTurn, WRITES_AT_ONCE, ({ id, providerId }) =>
    requests.join(`${providerId} ${isProtected}`, () => groups.setProtection(id, isProtected, attempt.signal)),
  )
  return inTurn.length === all.length
}
