import { expect, it } from 'vitest'
import {
  beforeEviction,
  type Demand,
  hasRecovered,
  holdsRollout,
  maySpare,
} from '../../../../src/core/workloads/allowance.ts'
import { DEFAULT_POLICY, templateOf } from '../../../../src/core/workloads/workload.ts'
import {
  AGENT,
  AROUND,
  BUSY,
  budgetFor,
  DB,
  EVICTED,
  FOR_PRIMARY,
  fails,
  judged,
  OPERATED,
  on,
  PENDING,
  type Pod,
  PRIMARY,
  SINCE_BASELINE,
  type Situation,
  starts,
  UNPROBED,
  V2,
  WEB,
} from './situations.ts'

const OWN = on('old-1')
const UNSEEN: Pod = { ...PENDING, whyNotReady: null }
const PAIR_OF_AGENTS = { id: AGENT, wanted: 2 }
const AWAY = { ahead: new Set<string>(), away: ['busy'], around: BUSY }

it.each<[string, Pod[], Situation & Partial<Demand>, boolean]>([
  ['it is whole, and all its pods are on the node', [OWN, OWN], { wanted: 2 }, true],
  ['one of two replicas is starting', [OWN, starts('new-1')], { wanted: 2 }, false],
  ['a free slot can wait for that in its drain', [OWN, starts('new-1')], { wanted: 2, fillsSlot: true }, true],
  ['the rollout has waited long enough for that', [OWN, starts('new-1')], { wanted: 2, hasWaited: true }, true],
  ['the other one waits for a node in quarantine', [OWN, PENDING], { wanted: 2, hasWaited: true, around: BUSY }, false],
  [
    'the other one is not available yet',
    [OWN, { readySeconds: 5 }],
    { wanted: 2, workload: { minReadySeconds: 9 } },
    false,
  ],
  ['the node has only the pod that is starting', [starts('old-1')], { wanted: 2 }, true],
  ['that pod was starting at the baseline', [starts('old-1')], SINCE_BASELINE, false],
  ['the node has a pod that has just failed', [fails('old-1', { unreadySeconds: 5 })], {}, false],
  ['the other one has no probe, and has just started', [OWN, UNPROBED], { wanted: 2, fillsSlot: true }, false],
  ['a budget takes that one for healthy', [OWN, UNPROBED], { wanted: 2, budgets: budgetFor(1, 2) }, false],
  ['that one has had its time', [OWN, { ...UNPROBED, readySeconds: 30 }], { wanted: 2 }, true],
  ['its only pod has no probe, and has just started', [{ ...OWN, ...UNPROBED }], { wanted: 1 }, true],
  [
    'an operator would switch over to a starting replica',
    [{ ...OWN, ...PRIMARY }, starts('new-1')],
    { wanted: 2, fillsSlot: true, budgets: FOR_PRIMARY },
    false,
  ],
  [
    'its only pod was restarting at the baseline',
    [starts('old-1')],
    { wanted: 1, past: { ...SINCE_BASELINE.past, had: null } },
    false,
  ],
  ['a quarter would be disturbed', [OWN, starts('new-1')], { wanted: 8 }, true],
  ['more than a quarter, with the nodes in progress', [OWN, starts('new-1'), on('busy')], { wanted: 8 }, false],
  ['it is as broken as before', [OWN, fails('old-2')], { past: { before: { ready: 3, wanted: 4 } } }, true],
  ['another pod has newly failed', [OWN, fails('old-2')], {}, false],
  ['that pod has had its time to heal', [OWN, fails('old-2', { unreadySeconds: 600 })], {}, true],
  ['its budget allows more than a quarter', [OWN, starts('new-1')], { budgets: budgetFor(2) }, true],
  ['its budget is used up', [OWN, starts('new-1')], { wanted: 8, budgets: budgetFor(7, 8) }, false],
  ['it is whole behind a budget of zero', [OWN], { budgets: budgetFor(4) }, true],
  ['no eviction would enforce its budget', [OWN, on('busy')], { budgets: budgetFor(3), isEvicted: false }, false],
  ['a DaemonSet lacks the pod of a node in progress', [OWN, fails('busy')], { id: AGENT, around: BUSY }, true],
  ['a DaemonSet has its only other pod there', [OWN, on('busy')], { id: AGENT, wanted: 2 }, false],
  ['a DaemonSet lacks a pod on a node that is back', [OWN, starts('new-1')], { id: AGENT }, false],
  ['a DaemonSet has a further pod on a node that stays', [OWN, on('busy')], { id: AGENT }, true],
  [
    'a DaemonSet has its only other pod on a node that is away',
    [OWN, fails('busy')],
    { ...PAIR_OF_AGENTS, ...AWAY },
    false,
  ],
  ['a DaemonSet has no pod on the node', [on('busy')], { id: AGENT, wanted: 1 }, true],
  ['no drain takes the last pod of that DaemonSet', [OWN, on('busy')], { ...PAIR_OF_AGENTS, isEvicted: false }, true],
  ['the API server enforces its budget for both nodes', [OWN, on('busy')], { budgets: budgetFor(3) }, true],
  ['that also holds for its last two pods', [OWN, on('busy')], { wanted: 2, budgets: budgetFor(1, 2) }, true],
  ['a quota forbids one pod', [OWN], { ready: 2, workload: { whyNoPods: 'quota' } }, true],
  [
    'lasting damage and a starting pod use up its budget',
    [OWN, starts('new-1'), fails('old-2', { unreadySeconds: 600 })],
    { budgets: budgetFor(2) },
    false,
  ],
  [
    'lasting damage does not use up its quarter',
    [OWN, starts('new-1'), fails('old-2', { unreadySeconds: 600 })],
    { wanted: 9 },
    true,
  ],
  ['the node has none of its pods', [starts('new-1'), starts('new-2')], {}, true],
  ['another drain waits for its starting pod on the node', [starts('old-1'), on('busy')], { wanted: 2 }, false],
  ['its pod on the node ends anyway', [on('old-1', { terminating: true }), on('busy')], { id: DB, wanted: 2 }, true],
  ['only the extra pod of an update must still catch up', [OWN, UNPROBED], { wanted: 2, ready: 1 }, true],
  ['a pod on the node has been restarting since the baseline', [starts('old-1')], { past: { sinceMs: 597_000 } }, true],
  ['it has just added a pod on the node', [starts('old-1')], { past: { had: 3 } }, true],
  ['a free slot would wait for a pod without a node', [OWN, UNSEEN], { wanted: 2, fillsSlot: true }, false],
  ['a free slot would wait for a pod that does not exist', [OWN], { wanted: 2, ready: 0, fillsSlot: true }, false],
  ['a free slot would wait for a pod that fails', [OWN, fails('old-2')], { fillsSlot: true }, false],
])('whether a workload can spare one more node: %s', (_, pods, situation, may) => {
  const demand = {
    node: 'old-1',
    ahead: new Set(['busy']),
    isEvicted: true,
    away: [],
    hasWaited: false,
    fillsSlot: false,
    ...situation,
  }

  expect(
    maySpare(judged(pods, situation), demand, { workloads: DEFAULT_POLICY, budgets: situation.budgets ?? [] }),
  ).toBe(may)
})

it.each<[string, Pod[], Situation, boolean]>([
  ['a pod fails on a changed node', [fails('new-1')], {}, true],
  ['one of its pods is starting', [starts('new-1')], {}, false],
  ['its only pod is starting', [starts('new-1')], { wanted: 1 }, true],
  ['a pod has no room while other nodes are away', [PENDING], { around: BUSY }, false],
  ['that has lasted for the time limit', [{ ...PENDING, ageSeconds: 600 }], { around: BUSY }, true],
  [
    'its pod on a node in progress has been down for that long',
    [fails('busy', { unreadySeconds: 600 })],
    { around: BUSY },
    false,
  ],
  ['it has a small loss on an unchanged node', [fails('old-1')], {}, false],
  ['it has no pod yet', [], { ready: 0 }, true],
  ['its operator has created no pod yet', [], { id: OPERATED, ready: 0 }, false],
  ['its operator has created only one pod, which is starting', [starts('new-1')], { id: OPERATED, ready: 0 }, true],
])('whether a workload whose node is back holds all nodes: %s', (_, pods, situation, holds) => {
  expect(holdsRollout(judged(pods, { ...situation, past: EVICTED }), EVICTED.evicted)).toBe(holds)
})

it.each<[string, Pod[], Situation, boolean]>([
  ['has lost all its pods without an eviction', [], { ready: 0 }, true],
  ['has no pod while a drain moves it', [], { ready: 0, past: EVICTED }, false],
  ['lacks one pod that does not exist yet', [], { ready: 3 }, false],
  ['restarts its only pod', [starts('old-1')], { wanted: 1 }, false],
])('whether a workload without a returned node holds all nodes if it %s', (_, pods, situation, holds) => {
  expect(holdsRollout(judged(pods, situation), undefined)).toBe(holds)
})

it.each<[string, Situation, { inPlace?: true }, boolean]>([
  ['after a change without a drain', {}, { inPlace: true }, true],
  ['for the first time', { wanted: 1, past: { had: null } }, {}, false],
])('whether a pod holds all nodes if it starts %s', (_, situation, more, holds) => {
  expect(holdsRollout(judged([starts('new-1')], situation), { ...EVICTED.evicted, ...more })).toBe(holds)
})

it.each<[string, Pod[], Situation, boolean]>([
  ['all its pods are back', [], { past: EVICTED }, true],
  ['a successor is starting', [starts('new-1')], { past: EVICTED }, false],
  ['only a further pod is starting', [starts('new-1')], { wanted: 5, past: EVICTED }, true],
  ['it lacks only a pod on a dead node', [fails('dead')], { past: EVICTED }, true],
  ['a pod that noderoll has not evicted is starting', [starts('new-1')], {}, false],
])('whether a workload has recovered if %s', (_, pods, situation, has) => {
  expect(hasRecovered(judged(pods, situation))).toBe(has)
})

it.each<[string, Pod[], Situation, number]>([
  ['is whole', [], {}, 4],
  ['has a starting pod', [starts('old-1')], {}, 4],
  ['has a pod that has long been failing', [fails('old-1', { unreadySeconds: 600 })], {}, 3],
  [
    'has old damage, and a pod that must catch up',
    [fails('old-1'), UNPROBED],
    { past: { before: { ready: 3, wanted: 4 } } },
    3,
  ],
  ['has never run', [starts('old-1')], { wanted: 1, past: { had: null } }, 0],
])('how many pods must return after the eviction of a workload that %s', (_, pods, situation, ready) => {
  expect(beforeEviction(judged(pods, situation)).ready).toBe(ready)
})

it('notes the version and the time of an eviction, to recognize the successors', () => {
  const count = judged([V2], { wanted: 1 })
  const [template] = count.pods.map(templateOf)

  expect(beforeEviction(count)).toEqual({
    id: WEB,
    ready: 1,
    wanted: 1,
    revision: 'a',
    template,
    atMs: AROUND.nowMs,
    node: count.pods[0]?.nodeName,
  })
})
