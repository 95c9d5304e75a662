import { describe, expect, it } from 'vitest'
import type { GroupRecord } from '../../../../../src/core/model/record.ts'
import {
  type GroupState,
  newGroupRecord,
  renewed,
  withoutRemoval,
  withoutWrite,
  withRemoval,
} from '../../../../../src/core/strategies/replace/group-record.ts'
import { nextCapacity } from '../../../../../src/core/strategies/replace/next-capacity.ts'
import type { Replacing } from '../../../../../src/core/strategies/replace/replace-pool.ts'

/** Returns the ids of the machines from `first` to `last`. */
function ids(first: number, last: number): string[] {
  return Array.from({ length: last - first + 1 }, (_, index) => `workers/${first + index}`)
}

const GROUP: GroupState = { capacity: 5, version: '1', operation: null, machineIds: ids(1, 5), protectedIds: [] }
const RECORD = newGroupRecord(GROUP)
const REMOVING = ids(1, 1)
/** noderoll's record of the group while one additional machine exists. */
const SURGED: Partial<GroupRecord> = { capacity: 6 }
const SIX = { capacity: 6, version: '1' }

const ADDS: Replacing = { machineId: 'workers/1', surge: true }
const DELETES: Replacing = { machineId: 'workers/1', surge: false }

interface Row {
  readonly what: string
  readonly record?: Partial<GroupRecord>
  readonly group?: Partial<GroupState>
  readonly running?: readonly Replacing[]
  /** The capacity that noderoll must write, or its decision not to write. */
  readonly next: number | 'enough' | 'wait'
  readonly wanted?: number
}

function decide({ record, group, running = [ADDS] }: Pick<Row, 'record' | 'group' | 'running'>) {
  const next = nextCapacity({ ...RECORD, ...record }, { ...GROUP, ...group }, running, 1)
  if (next.kind === 'wait') return { next: 'wait' }
  return { next: next.kind === 'write' ? next.write.capacity : 'enough', wanted: next.record.wanted }
}

function check(row: Row): void {
  const { next, wanted = 5 } = row
  expect(decide(row)).toEqual(next === 'wait' ? { next } : { next, wanted })
}

describe('the capacity of a group of five machines, with maxSurge 1', () => {
  it.each<Row>([
    { what: 'increases for a surge', next: 6 },
    {
      what: 'stays during the drain of the old node',
      record: SURGED,
      group: { capacity: 6, machineIds: ids(1, 6) },
      next: 'enough',
    },
    { what: 'stays if noderoll deletes the old machine first', running: [DELETES], next: 'enough' },
    { what: 'never exceeds maxSurge', running: [ADDS, { machineId: 'workers/2', surge: true }], next: 6 },
    {
      what: 'needs no surge if another client has deleted the old machine',
      record: SURGED,
      group: { machineIds: ids(2, 6) },
      next: 'enough',
    },
  ])('VMSS-03 $what', check)

  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each<Row>([
    {
      what: 'drops by one: noderoll adds the missing machine',
      group: { capacity: 4, machineIds: ids(2, 5) },
      next: 5,
    },
    { what: 'drops by one after a surge', record: SURGED, group: { machineIds: ids(2, 6) }, next: 'enough' },
    { what: 'is restored by an autoscaler', group: { machineIds: ids(2, 6) }, next: 'enough' },
    { what: 'is out of date: noderoll waits', group: { machineIds: ids(2, 5) }, next: 'wait' },
    { what: 'is not known during the deletion: noderoll waits', next: 'wait' },
    {
      what: 'did not drop, because another client added a machine',
      record: SURGED,
      group: { capacity: 6, machineIds: ids(2, 7) },
      next: 'enough',
      wanted: 6,
    },
  ])('VMSS-05 after a deletion, $what', (row) => {
    check({ running: [DELETES], ...row, record: { removing: REMOVING, ...row.record } })
  })

  it('VMSS-05 is not known during an operation on the group', () => {
    expect(nextCapacity(null, { ...GROUP, operation: 'Updating' }, [], 1)).toEqual({
      kind: 'wait',
      why: 'the provider is changing the group: Updating',
    })
  })

  it('VMSS-05 is stored with the ids of all machines before the first change', () => {
    const record = { wanted: 5, capacity: 5, writes: [], removing: [], machines: ids(1, 5), protected: [] }
    expect(nextCapacity(null, GROUP, [], 1)).toEqual({ kind: 'enough', record })
    expect(nextCapacity(null, GROUP, [ADDS], 1)).toEqual({
      kind: 'write',
      write: SIX,
      record: { ...record, writes: [SIX] },
    })
  })
})

describe('the capacity after a killed or refused write', () => {
  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each<Row>([
    { what: 'the provider has not received the write: noderoll repeats it', next: 6 },
    {
      what: 'the provider has accepted the write: noderoll does not add a second machine',
      group: { capacity: 6, version: '2', machineIds: ids(1, 6) },
      next: 'enough',
    },
    {
      what: 'the provider has accepted the write, and another client has added a machine',
      group: { capacity: 7, version: '3', machineIds: ids(1, 7) },
      next: 'enough',
      wanted: 6,
    },
  ])('B23 is correct: $what', (row) => check({ ...row, record: { writes: [SIX] } }))

  it('VMSS-05, B23 counts a late write of a stalled attempt as noderoll’s own, even if the write is no longer needed', () => {
    const calledOff = nextCapacity({ ...RECORD, writes: [SIX] }, GROUP, [], 1)
    if (calledOff.kind !== 'enough') throw new Error('noderoll needs no write')
    const group = { capacity: 6, version: '2', machineIds: ids(1, 6) }
    expect(decide({ record: calledOff.record, group, running: [] })).toEqual({ next: 'enough', wanted: 5 })
  })

  it('VMSS-05 counts the machine of another client whose write came first', () => {
    const record = withoutWrite({ ...RECORD, writes: [SIX] }, SIX)
    const group = { capacity: 6, version: '2', machineIds: ids(1, 6) }
    expect(decide({ record, group })).toEqual({ next: 7, wanted: 6 })
  })

  it('B23 keeps the same write of an earlier attempt after a conflict', () => {
    expect(withoutWrite({ ...RECORD, writes: [SIX, SIX] }, SIX).writes).toEqual([SIX])
  })

  it('VMSS-05 stores each machine that noderoll deletes once, and none whose deletion was refused', () => {
    const record = withRemoval(withRemoval(RECORD, 'workers/1'), 'workers/1')
    expect(record.removing).toEqual(REMOVING)
    expect(withoutRemoval(record, 'workers/1')).toEqual(RECORD)
  })
})

describe('the capacity after changes by other clients', () => {
  it.each<Row>([
    { what: 'an increase', group: { capacity: 7, machineIds: ids(1, 7) }, next: 8, wanted: 7 },
    { what: 'a decrease', group: { capacity: 3, machineIds: ids(1, 3) }, next: 4, wanted: 3 },
    {
      what: 'an increase while a spare exists',
      record: SURGED,
      group: { capacity: 8, machineIds: ids(1, 8) },
      next: 'enough',
      wanted: 7,
    },
    {
      what: 'a decrease that only removes the spare',
      record: SURGED,
      next: 6,
    },
    {
      what: 'a decrease that removes more than the spare',
      record: SURGED,
      group: { capacity: 4, machineIds: ids(1, 4) },
      next: 5,
      wanted: 4,
    },
  ])('VMSS-05 follows $what', check)
})

describe('the record that an earlier rollout has left', () => {
  it.each<[string, Partial<GroupRecord>, number, boolean]>([
    ['is in use if the spare still exists', {}, 6, false],
    ['is out of date if another client has changed the capacity since', {}, 7, true],
    ['is in use if the provider may have accepted a write', { writes: [SIX] }, 5, false],
    ['is in use if noderoll was deleting a machine', { removing: REMOVING }, 5, false],
  ])('VMSS-05 %s', (_, record, capacityNow, expected) => {
    const stored = { ...RECORD, ...SURGED, ...record }

    expect(renewed(stored, { ...GROUP, capacity: capacityNow }) !== stored).toBe(expected)
  })
})

describe('the capacity at the end of a rollout', () => {
  // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
  it.each<Row>([
    { what: 'is as before', next: 'enough' },
    {
      what: 'increases again if a deleted machine was not replaced',
      record: { capacity: 4 },
      group: { capacity: 4, machineIds: ids(2, 5) },
      next: 5,
    },
    {
      what: 'is written again if the provider may report it too high after a deletion',
      record: { removing: REMOVING },
      group: { machineIds: ids(2, 5) },
      next: 5,
    },
    { what: 'decreases if the provider could not create a machine', record: SURGED, group: { capacity: 6 }, next: 5 },
    {
      what: 'does not decrease while the machine exists, because the provider would choose which one to delete',
      record: SURGED,
      group: { capacity: 6, machineIds: ids(1, 6) },
      next: 'enough',
    },
  ])('VMSS-05, VMSS-08 $what', (row) => check({ ...row, running: [] }))
})
