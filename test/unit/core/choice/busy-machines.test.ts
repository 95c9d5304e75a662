import { expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import { planRollout } from '../../../../src/core/choice/plan.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { nodeHoldups } from '../../../../src/core/safety/preflight.ts'
import { aBatch, aControl, anEtcd, aWorker, CORDONED_BY_US, someFacts } from '../../../support/builders.ts'

const BUSY = { machine: { operation: 'backup' } }
const CURRENT_AND_BUSY = { machine: { offering: 'large', operation: 'backup' } }
const other = aWorker('w-2')
const current = aWorker('w-3', { machine: { offering: 'large' } })

it.each<[string, Member[], string]>([
  ['is passed by the next node', [aWorker('w-1', BUSY), other], 'w-2'],
  ['is awaited at the end', [aWorker('w-1', BUSY)], 'wait'],
  ['is awaited before the next pool', [aWorker('w-1', BUSY), { ...other, pool: 'z' }], 'wait'],
  ['needs no change', [aWorker('w-1', CURRENT_AND_BUSY)], 'done'],
  ['is a control node that needs no change', [aControl('c-1', CURRENT_AND_BUSY), other], 'w-2'],
  ['is a control node that must go first', [aControl('c-1', BUSY), aControl('c-2'), aControl('c-3'), other], 'wait'],
  ['is cordoned', [aWorker('w-1', { ...BUSY, node: { unschedulable: true } }), other], 'wait'],
  ['has marks', [aWorker('w-1', { ...BUSY, node: { marks: CORDONED_BY_US } }), other], 'wait'],
  ['has failed earlier', [{ ...aWorker('w-1', BUSY), isBroken: true }, other], 'wait'],
  ['has no Node that could show its health', [anEtcd('e-1', CURRENT_AND_BUSY), other], 'wait'],
  ['is being deleted', [aWorker('w-1', { machine: { operation: 'deleting' } }), other], 'wait'],
])('a busy machine that %s', (_, members, expected) => {
  const next = nextBatch(someFacts([...members, current]), START_POSITION)

  expect(next.kind === 'batch' ? next.batch.nodes.map(({ node }) => node).join() : next.kind).toBe(expected)
})

it('the plan includes a busy machine, and names it', () => {
  const { groups, notes } = planRollout(someFacts([aWorker('w-1', BUSY), other]), START_POSITION)

  expect(groups.flatMap(({ works }) => works)).toHaveLength(2)
  expect(notes).toMatchObject([{ code: 'machineBusy', subject: 'w-1' }])
})

it.each<[string, Member, Member, number]>([
  ['a worker beside a busy worker', other, aWorker('w-1', BUSY), 0],
  ['a worker beside a busy control node', other, aControl('c-1', BUSY), 0],
  ['a control node beside a busy worker', aControl('c-2'), aWorker('w-1', BUSY), 0],
  ['a control node beside a busy control node', aControl('c-2'), aControl('c-1', BUSY), 1],
  ['an etcd machine beside a busy one', anEtcd('e-2'), anEtcd('e-1', BUSY), 1],
])('CKS-12 the preflight of %s', (_, chosen, busy, count) => {
  const options = { tolerateUnready: 0, startStopped: true }

  expect(nodeHoldups(aBatch([chosen]), someFacts([chosen, busy]), options)).toHaveLength(count)
})
