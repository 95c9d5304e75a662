import type { Machine } from '../../../core/model/machine.ts'
import type { ClusterRecord, GroupRecord } from '../../../core/model/record.ts'
import {
  type GroupState,
  withoutRemoval,
  withoutWrite,
  withRemoval,
} from '../../../core/strategies/replace/group-record.ts'
import { type NextCapacity, nextCapacity } from '../../../core/strategies/replace/next-capacity.ts'
import type { Replacing } from '../../../core/strategies/replace/replace-pool.ts'
import { isNotAccepted } from '../../../ports/errors.ts'
import { capabilityOf, type MachineGroup, type Operation } from '../../../ports/machines.ts'
import type { ClusterFacts } from '../../cluster/facts.ts'
import { listMachines } from '../../cluster/list-machines.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { updateRecord } from '../../run/update-record.ts'

export type Adjusted =
  | { readonly kind: 'enough'; readonly record: GroupRecord }
  | { readonly kind: 'wait'; readonly why: string }
  /** noderoll has just asked the provider to change the capacity of the group. */
  | { readonly kind: 'sent'; readonly why: string; readonly operation: Operation }

/**
 * Changes the capacity of a group if this is necessary now. First stores the change in the ConfigMap, so that noderoll
 * recognizes it after a crash. Throws a `PortError` of kind `conflict` if another client or step was faster. Pass
 * `seen` if you have just read this data, because Azure limits how often noderoll can list machines.
 */
export async function adjustGroup(
  step: LeaseStep,
  groupId: string,
  running: readonly Replacing[],
  maxSurge: number,
  seen?: Pick<ClusterFacts, 'record' | 'machines' | 'machineGroups'>,
): Promise<Adjusted> {
  const { connections, attempt } = step
  const { signal } = attempt
  const groups = capabilityOf(connections.machines, 'groups')
  // Read the record first. If another step changes it in the meantime, the write below fails.
  const { value, version } = seen?.record ?? (await connections.records.read(signal))
  const { machines, groups: listed } = seen
    ? { machines: seen.machines, groups: seen.machineGroups }
    : await listMachines(step, 'recent')
  const stored = value.groups?.[groupId] ?? null
  const decide = (group: MachineGroup, all: readonly Machine[]): NextCapacity =>
    nextCapacity(stored, stateOf(group, all), running, maxSurge)
  const isStored = (record: GroupRecord): boolean => JSON.stringify(record) === JSON.stringify(stored)
  // The listed group can be older than the record, so it only shows whether there is anything to write.
  const [likely] = listed.filter(({ id }) => id === groupId).map((one) => decide(one, machines))
  if (likely?.kind === 'wait') return likely
  if (likely?.kind === 'enough' && isStored(likely.record)) return step.mustHoldLease().then(() => likely)
  const group = await groups.group(groupId, signal)
  let next = decide(group, machines)
  // A capacity below the number of machines would make the provider delete some. So count them again.
  if (next.kind === 'write' && next.write.capacity < group.capacity)
    next = decide(group, (await listMachines(step, 'now')).machines)
  if (next.kind === 'wait') return next
  await step.mustHoldLease()
  attempt.mayStillAct()
  if (!isStored(next.record)) await connections.records.write(withGroup(value, groupId, next.record), version, signal)
  if (next.kind === 'enough') return next
  const { write } = next
  const { capacity } = write
  attempt.mayStillAct()
  try {
    const operation = await groups.setCapacity(group, capacity, signal)
    return { kind: 'sent', operation, why: `noderoll has set the capacity of ${groupId} to ${capacity}` }
  } catch (error) {
    if (isNotAccepted(error)) await changeGroup(step, groupId, (record) => withoutWrite(record, write))
    throw error
  }
}

/** Deletes a machine without a drain. The caller must have checked that it runs no pods. */
export async function removeUnused(step: LeaseStep, groupId: string, machineId: string): Promise<void> {
  await changeGroup(step, groupId, (record) => withRemoval(record, machineId))
  await step.mustHoldLease()
  step.attempt.mayStillAct()
  try {
    await capabilityOf(step.connections.machines, 'groups').remove(machineId, step.attempt.signal)
  } catch (error) {
    if (isNotAccepted(error)) await changeGroup(step, groupId, (record) => withoutRemoval(record, machineId))
    throw error
  }
}

export function stateOf(group: MachineGroup, machines: readonly Machine[]): GroupState {
  const members = machines.filter((machine) => machine.group?.id === group.id)
  const protectedIds = members.filter((machine) => machine.group?.isProtected).map(({ id }) => id)
  return { ...group, machineIds: members.map(({ id }) => id), protectedIds }
}

export async function changeGroup(
  step: LeaseStep,
  groupId: string,
  change: (record: GroupRecord) => GroupRecord,
): Promise<void> {
  await updateRecord(step, (record) => {
    const group = record.groups?.[groupId]
    return group === undefined ? record : withGroup(record, groupId, change(group))
  })
}

function withGroup(record: ClusterRecord, groupId: string, group: GroupRecord): ClusterRecord {
  return { ...record, groups: { ...record.groups, [groupId]: group } }
}
