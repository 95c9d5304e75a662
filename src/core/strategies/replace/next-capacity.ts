import type { CapacityWrite, GroupRecord } from '../../model/record.ts'
import { sayNames } from '../../text/lists.ts'
import { type GroupState, newGroupRecord } from './group-record.ts'
import type { Replacing } from './replace-pool.ts'

export type NextCapacity =
  | { readonly kind: 'wait'; readonly why: string }
  /** The group already has the correct capacity. Store `record`. */
  | { readonly kind: 'enough'; readonly record: GroupRecord }
  /** Store `record`, and only then send `write`. */
  | { readonly kind: 'write'; readonly write: CapacityWrite; readonly record: GroupRecord }

/**
 * Decides which capacity a group needs now (VMSS-05). noderoll sends the total number of machines, so a retry cannot
 * add a second machine (B23). `stored` is null before the first change.
 *
 * Two steps must not change the capacity of a group at the same time. So read `stored` before `group`. Store the new
 * record only if no other step has changed the stored record since then.
 */
export function nextCapacity(
  stored: GroupRecord | null,
  group: GroupState,
  running: readonly Replacing[],
  maxSurge: number,
): NextCapacity {
  const { machineIds } = group
  const before = stored ?? newGroupRecord(group)
  if (group.operation !== null) return wait(`the provider is changing the group: ${group.operation}`)
  const deleting = before.removing.filter((id) => machineIds.includes(id))
  if (deleting.length > 0) return wait(`the provider is still deleting ${sayNames(deleting)}`)

  const expected = (writtenCapacity(before, group) ?? before.capacity) - before.removing.length
  const least = Math.max(expected, machineIds.length)
  const isOutdated = before.removing.length > 0 && group.capacity > least
  if (isOutdated && running.length > 0) {
    const found = `a capacity of ${group.capacity}, but only ${machineIds.length} machines`
    return wait(`after a deletion, the provider reports ${found}`)
  }
  // After a deletion, the provider may still report the old capacity. At the end of the rollout, noderoll does not wait
  // for the new value, but writes the correct capacity itself.
  const current = isOutdated ? least : group.capacity
  const record = followChanges(before, { ...group, capacity: current })

  const surging = running.filter(({ surge, machineId }) => surge && machineIds.includes(machineId))
  const needed = record.wanted + Math.min(surging.length, maxSurge)
  // Never lower the capacity below the number of machines, because the provider would then choose machines to delete.
  // While a replacement is in progress, do not lower the capacity at all.
  const kept = running.length === 0 ? Math.min(current, machineIds.length) : current
  const capacity = Math.max(needed, kept)
  if (capacity === group.capacity && !isOutdated) return { kind: 'enough', record }
  const write = { capacity, version: group.version }
  return { kind: 'write', write, record: { ...record, writes: [...record.writes, write] } }
}

function wait(why: string): NextCapacity {
  return { kind: 'wait', why }
}

/** Stores the current capacity. If another client has changed the capacity, also changes `wanted` by the same number. */
function followChanges(record: GroupRecord, group: GroupState): GroupRecord {
  const { wanted, removing, writes } = record
  const { capacity } = group
  // An increase up to `highest` can come from an autoscaler that replaces a deleted machine. Above `highest`, another
  // client wants more machines.
  const highest = Math.max(wanted, writtenCapacity(record, group) ?? record.capacity - removing.length)
  // A decrease down to `lowest` removes only spares. Below `lowest`, another client wants fewer machines.
  const lowest = Math.min(wanted, record.capacity) - removing.length
  return {
    ...record,
    wanted: wanted + Math.max(0, capacity - highest) - Math.max(0, lowest - capacity),
    capacity,
    writes: writes.filter((write) => !mayBeAccepted(write, record, group)),
    removing: [],
  }
}

/** Returns the highest capacity that the provider may have accepted from noderoll, or null. */
function writtenCapacity(record: GroupRecord, group: GroupState): number | null {
  const sent = record.writes.filter((write) => mayBeAccepted(write, record, group))
  return sent.length === 0 ? null : Math.max(...sent.map(({ capacity }) => capacity))
}

/** A group can lack a version, or keep it after a change of the capacity. So a raised capacity also shows the write. */
function mayBeAccepted(write: CapacityWrite, record: GroupRecord, group: GroupState): boolean {
  return write.version !== group.version || (record.capacity < write.capacity && write.capacity <= group.capacity)
}
