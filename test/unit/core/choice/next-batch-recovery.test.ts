import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import {
  ACTING,
  aControl,
  anAttempt,
  anEtcd,
  aWorker,
  FAILURE,
  LARGE,
  several,
  someFacts,
  someMarks,
} from '../../../support/builders.ts'
import { cordonedByUs, next, skips, stopped, takenDown, unreadable, upToDate } from './next-batch-words.ts'

describe('recovery of stopped and marked nodes', () => {
  it.each<[string, Member[], string]>([
    ['a stopped machine, up to date', [aWorker('w-1'), aWorker('w-2', stopped('large'))], 'recovery w-2 start'],
    ['a stopped machine, out of date', [aWorker('w-1'), aWorker('w-2', stopped())], 'recovery w-2 start'],
    [
      'a stopped worker before a running etcd machine',
      [...several(3, anEtcd, 'e'), aWorker('w-1', stopped())],
      'recovery w-1 start',
    ],
    ['a machine that an earlier rollout stopped', [aWorker('w-1'), aWorker('w-2', takenDown)], 'recovery w-2 start'],
    [
      'a node that an earlier rollout cordoned, out of date',
      [aWorker('w-1'), aWorker('w-2', cordonedByUs)],
      'recovery w-2 roll',
    ],
    [
      'a node that an earlier rollout cordoned, up to date',
      [aWorker('w-1'), aWorker('w-2', { ...upToDate, ...cordonedByUs })],
      'recovery w-2 return',
    ],
    [
      'stopped machines in the order etcd, control, workers',
      [
        aWorker('w-1', stopped()),
        ...several(3, aControl, 'cp', upToDate),
        aControl('cp-4', stopped()),
        ...several(3, anEtcd, 'e', upToDate),
        anEtcd('e-4', stopped()),
      ],
      'recovery e-4 start',
    ],
    [
      'stopped control machines one at a time',
      [...several(3, aControl, 'cp'), aControl('cp-4', stopped()), aControl('cp-5', stopped())],
      'recovery cp-4 start',
    ],
    [
      'all stopped workers of a pool together, because their start takes no capacity away',
      [...several(2, aWorker, 'w'), ...several(3, aWorker, 'x', stopped())],
      'recovery x-1 start, x-2 start, x-3 start',
    ],
    [
      'a stopped worker of a later pool, before a running worker with annotations of noderoll',
      [aWorker('w-1', { pool: 'a', ...cordonedByUs }), aWorker('x-1', { pool: 'b', ...stopped() })],
      'recovery x-1 start',
    ],
    [
      'running nodes with annotations of noderoll, within maxUnavailable',
      several(3, aWorker, 'w', cordonedByUs),
      'recovery w-1 roll',
    ],
    [
      'a stopped machine whose Node was deleted',
      [aWorker('w-1'), aWorker('w-2', { ...stopped(), node: null })],
      'recovery w-2 start',
    ],
  ])('CKS-11 comes before other changes: %s', (_, members, expected) => {
    expect(next(someFacts(members))).toBe(expected)
  })

  it('CKS-11 has at most 50 nodes in one batch', () => {
    const answer = nextBatch(someFacts(several(120, aWorker, 'w', stopped())), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes.length).toBe(50)
  })

  it('CKS-11 applies new settings while the machine is stopped', () => {
    const answer = nextBatch(someFacts([aWorker('w-1', stopped())]), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes[0]).toMatchObject({
      how: 'start',
      why: 'stopped',
      wants: LARGE,
    })
  })

  it('CKS-11 skips a machine that another client stopped if startStopped is false', () => {
    const facts = someFacts([aWorker('w-1'), aWorker('w-2', stopped())], { startStopped: false })

    expect(next(facts)).toBe('w-1 roll')
    expect(skips(facts)).toEqual(['w-2: its machine is stopped, and startStopped is false'])
  })

  it('CKS-11 starts a machine that a rollout stopped, even if startStopped is false', () => {
    const members = [aWorker('w-1'), aWorker('w-2', takenDown)]

    expect(next(someFacts(members, { startStopped: false }))).toBe('recovery w-2 start')
  })

  it('CKS-11 skips a node whose marks cannot be read, even if its machine is stopped', () => {
    const facts = someFacts([aWorker('w-1'), aWorker('w-2', { ...unreadable, ...stopped() })])

    expect(next(facts)).toBe('w-1 roll')
    expect(skips(facts)).toEqual(['w-2: the node has annotations that noderoll cannot read (noderoll.io/attempt)'])
  })
})

describe('a node that is marked again after this rollout recovered it', () => {
  const again = { ...START_POSITION, recovered: ['id-w-2'] }
  const marked = aWorker('w-2', { ...upToDate, ...cordonedByUs })

  it('CKS-11 is skipped and reported, so that it cannot block the other nodes forever', () => {
    const facts = someFacts([aWorker('w-1'), marked])

    expect(next(facts)).toBe('recovery w-2 return')
    expect(next(facts, again)).toBe('w-1 roll')
    expect(skips(facts, again)).toEqual([
      'w-2: another client added noderoll annotations to the node again after this rollout had removed them',
    ])
  })

  it('CKS-11 is still started if its machine is stopped', () => {
    expect(next(someFacts([aWorker('w-1'), aWorker('w-2', takenDown)]), again)).toBe('recovery w-2 start')
  })
})

describe('a rollout that is started again', () => {
  const acted = someMarks({ bootId: 'b1', attempt: anAttempt(), acting: ACTING })
  const rebooted = { unschedulable: true, bootId: 'b2', marks: acted }

  it.each<[string, Member, string]>([
    [
      'a node that has restarted and is up to date returns to service',
      aWorker('w-2', { ...upToDate, node: rebooted }),
      'recovery w-2 return',
    ],
    ['a node that has restarted but is out of date is rolled', aWorker('w-2', { node: rebooted }), 'recovery w-2 roll'],
    [
      'a node whose planned stop never happened is rolled',
      aWorker('w-2', { node: { unschedulable: true, marks: acted } }),
      'recovery w-2 roll',
    ],
    [
      'a failed node that has restarted since is verified again',
      aWorker('w-2', { ...upToDate, node: { ...rebooted, marks: { ...acted, failure: FAILURE } } }),
      'recovery w-2 return',
    ],
    [
      'a failed node that has not restarted since is restarted',
      aWorker('w-2', { ...upToDate, node: { unschedulable: true, marks: { ...acted, failure: FAILURE } } }),
      'recovery w-2 roll',
    ],
  ])('CKS-22 resumes where the last one ended: %s', (_, member, expected) => {
    expect(next(someFacts([aWorker('w-1'), member]))).toBe(expected)
  })
})

describe('a rollout with machines that are changing', () => {
  it.each<[string, Member[], string]>([
    [
      'a starting machine',
      [aWorker('w-1'), aWorker('w-2', { machine: { power: 'starting' } })],
      'waits: machine w-2 is starting',
    ],
    [
      'an up-to-date machine with an operation in progress, whose node is not Ready',
      [
        aWorker('w-1'),
        aWorker('w-2', { machine: { offering: 'large', operation: 'snapshot' }, node: { ready: 'notReady' } }),
      ],
      'waits: machine w-2 has an operation in progress: snapshot',
    ],
    [
      'a machine with an unknown power state',
      [aWorker('w-1'), aWorker('w-2', { machine: { power: 'unknown' } })],
      'waits: the provider does not report whether machine w-2 is running',
    ],
    [
      'two machines, which are both reported',
      [aWorker('w-1', { machine: { power: 'stopping' } }), aControl('cp-1', { machine: { power: 'starting' } })],
      'waits: machine cp-1 is starting; machine w-1 is stopping',
    ],
  ])('CKS-11 waits until these changes have ended: %s', (_, members, expected) => {
    expect(next(someFacts(members))).toBe(expected)
  })
})
