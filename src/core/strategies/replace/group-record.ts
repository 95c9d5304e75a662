import type { Machine } from '../../model/machine.ts'
import type { CapacityWrite, GroupRecord } from '../../model/record.ts'

/** The state of a group of machines at the provider, such as an Azure scale set. */
export interface GroupState {
  readonly capacity: number
  /** The provider changes this value with every write to the group. */
  readonly version: string
  readonly operation: string | null
  /** All machines of the group, including those that are starting or being deleted. */
  readonly machineIds: readonly string[]
  /** The machines of the group that an autoscaler must not delete. */
  readonly protectedIds: readonly string[]
}

export function newGroupRecord({ capacity, machineIds, protectedIds }: GroupState): GroupRecord {
  return { wanted: capacity, capacity, writes: [], removing: [], machines: machineIds, protected: protectedIds }
}

/**
 * Replaces the record of an earlier rollout if another client has changed the capacity since then. Keeps `protected`,
 * because noderoll must still remove the protection that the earlier rollout added.
 */
export function renewed(record: GroupRecord, group: GroupState): GroupRecord {
  const { capacity, writes, removing } = record
  if (capacity === group.capacity || writes.length > 0 || removing.length > 0) return record
  return { ...newGroupRecord(group), protected: record.protected ?? group.protectedIds }
}

/**
 * Returns the machines that are protected from scale-in now, but were not before the rollout. noderoll must remove this
 * protection. Without `protected`, it has protected no machine.
 */
export function protectedByRollout(record: GroupRecord, machines: readonly Machine[]): Machine[] {
  const before = new Set(record.protected ?? machines.map(({ id }) => id))
  return machines.filter(({ id, group }) => group?.isProtected === true && !before.has(id))
}

/** Adds a machine to the planned deletions. Store the new record before you delete the machine. */
export function withRemoval(record: GroupRecord, machineId: string): GroupRecord {
  return record.removing.includes(machineId) ? record : { ...record, removing: [...record.removing, machineId] }
}

/** Removes a machine from the planned deletions, because the provider is not deleting it. */
export function withoutRemoval(record: GroupRecord, machineId: string): GroupRecord {
  return { ...record, removing: record.removing.filter((id) => id !== machineId) }
}

/** Removes a capacity write that the provider has not accepted. */
export function withoutWrite(record: GroupRecord, { capacity, version }: CapacityWrite): GroupRecord {
  const refused = record.writes.findIndex((write) => write.capacity === capacity && write.version === version)
  return { ...record, writes: record.writes.filter((_, index) => index !== refused) }
}
