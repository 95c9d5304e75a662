import { describe, expect, it } from 'vitest'
import type { Machine } from '../../../../src/core/model/machine.ts'
import type { Marks } from '../../../../src/core/model/marks.ts'
import { NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { bootedSince, recoveryOf } from '../../../../src/core/safety/recovery.ts'
import {
  ACTED,
  ACTING,
  aNode,
  anAttempt,
  anEtcd,
  aWorker,
  CORDONED_BY_OTHERS,
  CORDONED_BY_US,
  FAILED,
  someMarks,
} from '../../../support/builders.ts'

describe('the recovery of a stopped or marked node', () => {
  const off: Partial<Machine> = { power: 'stopped' }

  it.each<[string, Member, { differs?: boolean; startStopped?: boolean }, string]>([
    ['CKS-11 a running machine whose node has no annotations of noderoll needs no recovery', aWorker('w'), {}, 'none'],
    [
      'CKS-11 an out-of-date machine whose node has no annotations of noderoll needs no recovery',
      aWorker('w'),
      { differs: true },
      'none',
    ],
    ['CKS-11 a running machine without a Node needs no recovery', anEtcd('e'), { differs: true }, 'none'],
    ['CKS-11 a stopped machine is started', aWorker('w', { machine: off }), {}, 'start: stopped'],
    ['CKS-11 a stopped external etcd machine is started', anEtcd('e', { machine: off }), {}, 'start: stopped'],
    [
      'CKS-11 a stopped machine stays off with startStopped: false',
      aWorker('w', { machine: off }),
      { startStopped: false },
      'leave: its machine is stopped, and startStopped is false',
    ],
    [
      'CKS-24 a machine that an earlier rollout stopped is started even with startStopped: false',
      aWorker('w', { machine: off, node: { marks: ACTED } }),
      { startStopped: false },
      'start: stopped by an earlier rollout',
    ],
    [
      'K2 a stopped machine with a failed change is started',
      aWorker('w', { machine: off, node: { marks: FAILED } }),
      {},
      'start: stopped by an earlier rollout',
    ],
    [
      'CKS-24 a cordoned node that is up to date returns to service',
      aWorker('w', { node: { marks: CORDONED_BY_US } }),
      {},
      'return: cordoned by an earlier rollout, but not changed',
    ],
    [
      'B14 a node that another client cordoned before the rollout returns to that state',
      aWorker('w', { node: { marks: CORDONED_BY_OTHERS, unschedulable: true } }),
      {},
      'return: cordoned by an earlier rollout, but not changed',
    ],
    [
      'CKS-22 a cordoned node that is out of date is rolled',
      aWorker('w', { node: { marks: CORDONED_BY_US } }),
      { differs: true },
      'roll: left unfinished by an earlier rollout, out of date',
    ],
    [
      'CKS-22 a node that has restarted after its change returns to service without another restart',
      aWorker('w', { node: { marks: ACTED, bootId: 'b2' } }),
      {},
      'return: already restarted',
    ],
    [
      'CKS-22 a node that has restarted but is not ready yet is verified without another restart',
      aWorker('w', { node: { marks: ACTED, bootId: 'b2', ready: 'notReady' } }),
      {},
      'return: already restarted',
    ],
    [
      'CKS-24 a node that has not restarted since its change began is rolled again',
      aWorker('w', { node: { marks: ACTED } }),
      {},
      'roll: left unfinished by an earlier rollout',
    ],
    [
      'CKS-24 a node that has restarted with wrong settings is rolled again',
      aWorker('w', { node: { marks: ACTED, bootId: 'b2' } }),
      { differs: true },
      'roll: left unfinished by an earlier rollout, out of date',
    ],
    [
      'CKS-21 a failed node that has restarted since is verified again',
      aWorker('w', { node: { marks: FAILED, bootId: 'b2' } }),
      {},
      'return: already restarted',
    ],
    [
      'CKS-21 a failed node that has not restarted since is rolled again',
      aWorker('w', { node: { marks: FAILED } }),
      {},
      'roll: left unfinished by an earlier rollout',
    ],
    [
      'CKS-24 an unknown boot id does not prove a restart',
      aWorker('w', { node: { marks: ACTED, bootId: null } }),
      {},
      'roll: left unfinished by an earlier rollout',
    ],
    [
      'CKS-11 a node with unreadable annotations of noderoll is not changed',
      aWorker('w', { node: { marks: someMarks({ bootId: 'b1', unreadable: ['noderoll.io/acting'] }) } }),
      { differs: true },
      'leave: the node has annotations that noderoll cannot read (noderoll.io/acting)',
    ],
    [
      'CKS-11 a stopped machine whose node has unreadable annotations of noderoll is not started',
      aWorker('w', { machine: off, node: { marks: someMarks({ unreadable: ['noderoll.io/acting'] }) } }),
      {},
      'leave: the node has annotations that noderoll cannot read (noderoll.io/acting)',
    ],
    [
      'CKS-11 noderoll waits for a starting machine',
      aWorker('w', { machine: { power: 'starting' } }),
      {},
      'wait: machine w is starting',
    ],
    [
      'CKS-11 noderoll waits for a stopped machine with an operation in progress',
      aWorker('w', { machine: { power: 'stopped', operation: 'resize' } }),
      {},
      'wait: machine w has an operation in progress: resize',
    ],
    [
      'CKS-11 noderoll waits for a machine with an unknown power state',
      aWorker('w', { machine: { power: 'unknown' }, node: { marks: ACTED } }),
      {},
      'wait: the provider does not report whether machine w is running',
    ],
  ])('%s', (_, member, { differs = false, startStopped = true }, expected) => {
    const need = recoveryOf(member, { differs, startStopped })

    const said = need.kind === 'none' ? 'none' : `${need.kind === 'do' ? need.how : need.kind}: ${need.why}`
    expect(said).toBe(expected)
  })
})

describe('the check for a restart since a node was marked', () => {
  it.each<[string, Marks, string | null, boolean]>([
    ['the boot id is new', CORDONED_BY_US, 'b2', true],
    ['the boot id is the same', CORDONED_BY_US, 'b1', false],
    ['the node reports no boot id', CORDONED_BY_US, null, false],
    ['the boot id is new, and only noderoll.io/attempt contains the old one', CORDONED_BY_OTHERS, 'b2', true],
    ['the boot id is the same, and only noderoll.io/attempt contains it', CORDONED_BY_OTHERS, 'b1', false],
    [
      'the machine was off before, so every boot id is new',
      someMarks({ attempt: anAttempt({ bootId: null }) }),
      'b1',
      true,
    ],
    [
      'the machine was off before, and the node still reports no boot id',
      someMarks({ attempt: anAttempt({ bootId: null }) }),
      null,
      false,
    ],
    ['the annotations contain no boot id', someMarks({ acting: ACTING }), 'b2', false],
    ['the node has no annotations of noderoll', NO_MARKS, 'b2', false],
  ])('B10 compares boot ids: %s', (_, marks, bootId, expected) => {
    expect(bootedSince(aNode('w', { marks, bootId }))).toBe(expected)
  })
})

it('CKS-22 restarts a failed node that has not rebooted, even without the mark of a stop', () => {
  const member = aWorker('w-1', { node: { marks: { ...FAILED, acting: null } } })

  expect(recoveryOf(member, { differs: false, startStopped: true })).toMatchObject({ how: 'roll' })
})
