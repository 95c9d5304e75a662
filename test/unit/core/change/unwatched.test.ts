import { expect, it } from 'vitest'
import { unwatchedAfterRelease, unwatchedAtStart } from '../../../../src/core/change/unwatched.ts'
import { membersInRoles } from '../../../../src/core/cluster/drain-roles.ts'
import { drain } from '../../../../src/core/goals/drain.ts'
import type { GoalFacts } from '../../../../src/core/goals/goal.ts'
import { aNode, aRecord } from '../../../support/builders.ts'

const HOUR_MS = 3_600_000
const DB = { id: 'StatefulSet shop/db', ready: 1, wanted: 1, revision: '1', atMs: 0 }
const USUAL = { node: 'w-1', unschedulable: true, nowMs: 1_000, earlier: {}, asked: {} }

it.each([
  ['the same node', {}, true],
  ['a node that has been cordoned for days', { nowMs: 100 * HOUR_MS }, true],
  ['a node that has just returned to service', { unschedulable: false }, true],
  ['a node that has been in service for hours', { unschedulable: false, nowMs: 2 * HOUR_MS }, false],
  ['another node', { node: 'w-2' }, false],
  ['the node of a move', { earlier: { to: 'pool=new' } }, false],
  ['a move of the node', { asked: { to: 'pool=new' } }, false],
])('after a killed drain, does a drain of %s watch its workloads?', (_, situation, isWatched) => {
  const { node, unschedulable, nowMs, earlier, asked } = { ...USUAL, ...situation }
  const members = membersInRoles({ sources: [aNode(node, { unschedulable })], targets: [] })
  const killed = { due: { 'w-1': '' }, drain: earlier, workloads: [DB] }
  const facts = { members, record: { value: { ...aRecord(), changes: [killed] } }, nowMs } as unknown as GoalFacts

  const wanted = drain.wanted(facts, { job: { drain: { names: [node], ...asked } } } as never, {} as never)

  expect(wanted?.workloads).toEqual(isWatched ? [DB] : undefined)
})

const WEB = { ...DB, id: 'Deployment shop/web' }
const AFTER_KILL = {
  ...aRecord(),
  unwatched: { nodes: ['w-2'], workloads: [WEB], tied: [] },
  changes: [{ due: { 'w-1': '' }, drain: {}, workloads: [DB] }],
}

it.each([
  ['keeps all pods', [], [WEB, DB]],
  ['accepts a pod that a stop has named', [{ workload: WEB.id, pod: 'shop/web-1' }], [DB]],
])('a release after a killed drain %s', (_, failing, workloads) => {
  const left = unwatchedAfterRelease({ ...AFTER_KILL, lastDrain: { failing } } as never)

  expect(left).toEqual({ nodes: ['w-2', 'w-1'], workloads, tied: [] })
})

it.each([
  ['keeps the note while one of its nodes is cordoned', true, [WEB, DB]],
  ['drops it once all have been in service for hours', false, undefined],
])('a later drain %s', (_, unschedulable, workloads) => {
  const nodes = [aNode('w-1', { unschedulable }), aNode('w-2')]

  expect(unwatchedAtStart(AFTER_KILL as never, nodes, 2 * HOUR_MS)?.workloads).toEqual(workloads)
})
