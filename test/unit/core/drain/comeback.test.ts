import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { sureOfRoom } from '../../../../src/core/capacity/sure-room.ts'
import { costOfDrain, mayDrainTogether } from '../../../../src/core/choice/room.ts'
import {
  type Comeback,
  type ComebackFacts,
  comebacksOf,
  freeWithout,
  podsToMove,
} from '../../../../src/core/drain/comeback.ts'
import { detachChange } from '../../../../src/core/drain/detached.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { mayFit, roomOn, withPod } from '../../../../src/core/workloads/room.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aNode, aPod, DRAIN_POLICY } from '../../../support/builders.ts'
import { PENDING } from '../workloads/situations.ts'
import { budgetOf, nodesOf, podOf } from './full-nodes.ts'

const here = (name: string, gib = 1, more: Partial<PodRecord> = {}) => podOf(name, 'w-1', gib, more)
const TWIN = podOf('web-9', 'w-2', 0)
const WEB_PODS = [here('web-1'), here('web-2'), TWIN]
const BUDGET = { budgets: [budgetOf('web', 3, 1)] }
const OPERATOR = { apiVersion: 'example.com/v1', kind: 'Database', name: 'web' }
const earlier = (uid: string, comeback: Comeback) => ({ earlier: new Map([[uid, comeback]]) })
const AGENT = { controller: { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent' } }
const DB = { controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' } }
const MOVING: Comeback = { kind: 'elsewhere', urgency: 'none', isSure: true }

/** Returns the pod after `drain.startFirst` has taken it from its ReplicaSet. */
function detached(pod: PodRecord): PodRecord {
  const set = (values: Readonly<Record<string, string | null>> = {}) =>
    Object.fromEntries(Object.entries(values).flatMap(([key, value]) => (value === null ? [] : [[key, value]])))
  const { labels, annotations } = detachChange(pod, 1)
  return { ...pod, controller: null, labels: set({ ...pod.labels, ...labels }), annotations: set(annotations) }
}

/** Drains w-1. Each other node has 8 GiB, of which these are free. */
function drain(pods: PodRecord[], free: number[], more: Partial<ComebackFacts> = {}) {
  const nodes = nodesOf(16, ...free.map(() => 8))
  const lookup = new ListedPods([...pods, ...free.map((gib, at) => podOf(`filler-${at}`, `w-${at + 2}`, 8 - gib))])
  const facts = { nodes, free: freeWithout(['w-1'], nodes, lookup), budgets: [], workloads: DEFAULT_POLICY }
  return comebacksOf(lookup.on('w-1'), { ...facts, ...more })
}

it.each<[string, PodRecord[], number[], Partial<ComebackFacts>, string]>([
  ['all pods fit', [here('a'), here('b')], [1, 1], {}, ''],
  ['each pod fits alone', [here('a'), here('b'), here('c')], [1, 1], {}, 'a'],
  ['a single replica and a replicated pod compete', [here('a'), here('web-1'), TWIN], [1], {}, 'web-1'],
  ['the twin of that pod fails', [here('a'), here('web-1'), { ...TWIN, hasFailed: true }], [1], {}, 'a'],
  ['the twin of that pod ends', [here('a'), here('web-1'), { ...TWIN, terminating: true }], [1], {}, 'a'],
  ['a single replica is down already', [here('z', 1, { ready: false }), here('a')], [1], {}, 'z'],
  ['all replicas are on the node', [here('a'), here('web-1'), here('web-2')], [2], {}, 'web-1'],
  ['a budget needs one move', [here('z'), ...WEB_PODS], [1], BUDGET, 'z web-1'],
  ['there is room beyond that move', [here('a'), ...WEB_PODS], [2], BUDGET, 'web-1'],
  ['a broken pod has used up the budget', [here('z'), here('web-1'), { ...TWIN, hasFailed: true }], [1], BUDGET, 'z'],
  [
    'an operator owns the budget',
    [here('a'), ...WEB_PODS],
    [1],
    { budgets: [{ ...budgetOf('web', 3, 1), owner: OPERATOR }] },
    'web-1 web-2',
  ],
  ['the room holds one large or two small pods', [here('z', 2), here('a'), here('b')], [2], {}, 'z'],
  ['a pod is larger than each other node', [here('z', 9), here('a')], [1], {}, 'z'],
  ['a placeholder has the room', [here('a'), podOf('spare', 'w-2', 1, { priority: -1 })], [1], {}, ''],
  ['a placeholder leaves too', [here('a'), here('z', 1, { priority: -1 })], [1], {}, ''],
  ['a job finds no room', [here('a'), here('z', 1, { runsToEnd: true })], [1], {}, ''],
  ['a pod without a controller leaves too', [here('z', 1, { controller: null }), here('web-1'), TWIN], [1], {}, ''],
  ['a finished pod leaves too', [here('z', 1, { phase: 'Failed', ready: false }), here('web-1'), TWIN], [1], {}, ''],
  ['the pod of a DaemonSet stays', [here('z', 1, AGENT), here('web-1'), TWIN], [1], {}, ''],
  [
    'the scheduler has refused a pod of a StatefulSet, whose volume differs',
    [here('db-0', 1, DB), podOf('db-1', null, 1, { ...PENDING, ...DB })],
    [8],
    {},
    '',
  ],
  [
    'a successor that started first has taken the room',
    [detached(here('a-1')), podOf('a-2', 'w-2')],
    [1],
    earlier('a-1', MOVING),
    '',
  ],
  [
    'the scheduler has refused that successor',
    [detached(here('a-1')), podOf('a-2', null, 1, PENDING)],
    [1],
    earlier('a-1', MOVING),
    'a-1',
  ],
  ['a spare brings the room', [here('a')], [0], { free: undefined }, ''],
  ['the scheduler has refused a twin', [here('a'), here('web-1'), podOf('web-2', null, 1, PENDING)], [8], {}, 'web-1'],
  [
    'that twin preempts others',
    [here('web-1'), podOf('web-2', null, 1, { ...PENDING, isNominated: true })],
    [8],
    {},
    '',
  ],
  [
    'an evicted pod still needs the room',
    [here('z'), here('a', 1, { terminating: true })],
    [1],
    earlier('a', MOVING),
    'z',
  ],
  ['its successor has taken that room', [here('a', 1, { terminating: true })], [0], earlier('a', MOVING), ''],
  ['others have taken the room of a running pod', [here('a')], [0], earlier('a', MOVING), 'a'],
  [
    'a tied pod has begun to leave',
    [here('a', 1, { terminating: true }), here('b')],
    [1],
    earlier('a', { kind: 'onlyHere', urgency: 'none', lacks: 'room' }),
    'a',
  ],
])('the pods that must wait for their node if %s', (_, pods, free, more, expected) => {
  const { byUid } = drain(pods, free, more)

  expect([...byUid].flatMap(([uid, { kind }]) => (kind === 'onlyHere' ? uid : [])).join(' ')).toBe(expected)
})

it.each<[string, PodRecord[], number[], { isScarce: boolean; cost: number; together: boolean }]>([
  ['the room is ample', [here('a'), here('b')], [8], { isScarce: false, cost: 0, together: true }],
  ['only replicas lack room', [here('web-1'), TWIN], [0], { isScarce: false, cost: 0, together: true }],
  [
    'a single replica must go first',
    [here('a'), here('web-1'), TWIN],
    [1],
    { isScarce: true, cost: 0, together: false },
  ],
  [
    'a small pod can take the place of a large one',
    [here('a', 3), here('b')],
    [3, 1],
    { isScarce: true, cost: 1, together: false },
  ],
  [
    'two single replicas compete for one place',
    [here('a'), here('b')],
    [1],
    { isScarce: true, cost: 2, together: false },
  ],
  ['a budget would block the drain', WEB_PODS, [0], { isScarce: false, cost: 1_000, together: false }],
  ['no node suits a pod anyway', [here('a', 9)], [8], { isScarce: false, cost: 0, together: true }],
])('what the choice learns if %s', (_, pods, free, expected) => {
  const found = drain(pods, free, BUDGET)

  expect({ isScarce: found.isScarce, cost: costOfDrain(found), together: mayDrainTogether(found) }).toEqual(expected)
})

it('a budget for two workloads needs room only for the pods beyond its limit', () => {
  const pods = [here('api-1'), podOf('api-9', 'w-2', 0), here('web-1'), TWIN]
  const matchExpressions = [{ key: 'app', operator: 'In', values: ['api', 'web'] }]
  const budgets = [{ ...budgetOf('all', 4, 1), selector: { matchLabels: {}, matchExpressions } }]

  expect([...drain(pods, [1], { budgets }).byUid.values()].map(({ urgency }) => urgency)).toEqual(['budget', 'none'])
})

it('nothing is scarce if a spare brings the room', () => {
  expect(drain([here('a'), here('b')], [1], { free: undefined })).toMatchObject({ isScarce: false, unsure: [] })
})

it('the pods to move leave out those that stay on their node', () => {
  const pods = [here('a'), here('agent', 1, AGENT), here('static', 1, { mirror: true }), here('cache'), TWIN]
  const skip = [{ namespace: null, matchLabels: { app: 'cache' }, matchExpressions: [] }]

  expect(podsToMove(['w-1'], new ListedPods(pods), { ...DRAIN_POLICY, skip }).map(({ name }) => name)).toEqual(['a'])
})

it('a few large pods do not make a roomy cluster look full', () => {
  const pods = [here('a', 4), here('b', 4), ...Array.from({ length: 20 }, (_, at) => here(`small${at}`, 0.1))]

  expect(drain(pods, [7, 7, 7]).unsure).toEqual([])
})

it('a pod that is sure of room finds it after any placement of the others', async () => {
  const size = (max: number) => fc.record({ cpu: fc.nat(max), memoryMiB: fc.nat(max) })
  const others = fc.array(fc.tuple(size(4), fc.nat()), { maxLength: 6 })
  const property = fc.property(size(4), others, fc.array(size(8), { maxLength: 3 }), (requests, rivals, sizes) => {
    const pod = aPod({ requests })
    const pods = rivals.map(([requests]) => aPod({ requests }))
    let rooms = sizes.map((allocatable) => roomOn(aNode('w-2', { allocatable }), []))
    fc.pre(sureOfRoom([pod, ...pods], rooms)(pod))
    for (const [at, rival] of pods.entries()) {
      const fitting = rooms.filter((room) => mayFit(rival, room))
      rooms = rooms.map((room) =>
        room === fitting[(rivals[at]?.[1] ?? 0) % fitting.length] ? withPod(room, rival) : room,
      )
    }
    expect(rooms.some((room) => mayFit(pod, room))).toBe(true)
  })
  await fc.assert(property, { numRuns: 2_000 })
})
