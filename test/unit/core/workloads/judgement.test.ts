import { describe, expect, it } from 'vitest'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { areSound } from '../../../../src/core/workloads/blame.ts'
import { type Past, WHOLE } from '../../../../src/core/workloads/past.ts'
import { isSkipped } from '../../../../src/core/workloads/scope.ts'
import { skipRemedies } from '../../../../src/core/workloads/skip-remedies.ts'
import { allWorkersLost, lostSince, unchangedNodes } from '../../../../src/core/workloads/surroundings.ts'
import { DEFAULT_POLICY } from '../../../../src/core/workloads/workload.ts'
import { aNode } from '../../../support/builders.ts'
import {
  AGENT,
  AROUND,
  BUSY,
  budgetFor,
  DB,
  EVICTED,
  fails,
  judged,
  LATE,
  LOOPS,
  OPERATED,
  on,
  PENDING,
  type Pod,
  podsOf,
  RESTARTED,
  type Situation,
  starts,
  V2,
  WORKLOAD,
} from './situations.ts'

type Row = [string, Pod[], Situation]
const ONE_BROKEN = { before: { ready: 3, wanted: 4 } }
const OLD = { unreadySeconds: 8_000 }
const SUCCESSOR = { ageSeconds: 590 }
const HEALED = on('old-1', { readySeconds: 20 })
const BROKEN_AND_EVICTED = { ...ONE_BROKEN, ...EVICTED }
const HANGS = fails('new-1', { ageSeconds: 500 })
const PROVEN = on('new-2', { ageSeconds: 500, readySeconds: 180 })
const AFTER_FAILURE = { ...EVICTED, hasFailed: true }
const UPDATED = { workload: { revision: 'b' }, past: EVICTED }

const restartedAt = (time: string): Pod => ({ annotations: { 'kubectl.kubernetes.io/restartedAt': time } })
const RESTART = { ...V2, ...restartedAt('noon') }

const TABLE: Record<string, Row[]> = {
  whole: [
    ['has an extra pod that fails on a changed node', [fails('new-1', V2)], { ready: 4, past: EVICTED }],
    ['has an extra pod that fails elsewhere after a failure', [fails('old-1', V2)], { ready: 4, past: AFTER_FAILURE }],
    ['keeps its old damage after a failure', [fails('new-1')], { past: { ...AFTER_FAILURE, ...ONE_BROKEN } }],
    ['is as broken as before, now on a changed node', [fails('new-1')], { past: ONE_BROKEN }],
    ['has moved its old damage', [fails('old-1', SUCCESSOR)], { past: BROKEN_AND_EVICTED }],
    [
      'has a new leader, and the successor of the old one stands by',
      [HEALED, fails('old-1', SUCCESSOR)],
      { wanted: 2, past: { ...EVICTED, before: { ready: 1, wanted: 2 } } },
    ],
    ['keeps it on a changed node beside a hiccup', [HEALED, fails('new-1', OLD)], { past: BROKEN_AND_EVICTED }],
    ['keeps its old damage beside a hiccup', [HEALED, fails('old-1', OLD)], { past: BROKEN_AND_EVICTED }],
    [
      'has moved its old damage, and restarted a pod with its node',
      [{ ...HEALED, nodeName: 'new-1' }, fails('old-1', SUCCESSOR)],
      { past: BROKEN_AND_EVICTED },
    ],
    ['was in a crash loop before', [on('new-1', LOOPS)], { past: ONE_BROKEN }],
    [
      'never ran, and has grown',
      [fails('new-1'), fails('new-2')],
      { wanted: 2, past: { before: { ready: 0, wanted: 1 } } },
    ],
    [
      'was starting at the baseline, and has never run',
      [fails('old-1', { unreadySeconds: 620 })],
      { past: { had: 3 } },
    ],
    ['has restarted once', [on('new-1', RESTARTED)], {}],
    ['crashes once a day', [on('new-1', { crash: { count: 30, ranSeconds: 86_400, upSeconds: 5 } })], {}],
    ['has left its crash loop', [on('new-1', { crash: { count: 3, ranSeconds: 10, upSeconds: 60 } })], {}],
    [
      'has grown beyond the room of the cluster',
      [PENDING, PENDING, PENDING],
      { wanted: 7, past: { ...EVICTED, had: 4 } },
    ],
    ['was scaled to zero', [], { wanted: 0, past: EVICTED }],
    ['keeps its old pods beside a bad deploy', [fails('new-1', V2)], { ready: 4 }],
    ['is new, and has no room', [PENDING], { wanted: 1, past: { had: null } }],
    [
      'is broken while its nodes are being repaired',
      [fails('new-1')],
      { past: { hasBaseline: false, before: 'asItIs' } },
    ],
    ['VMSS-13 is a DaemonSet with a pod on a deleted machine', [fails('dead')], { id: AGENT }],
  ],
  recovering: [
    ['starts an extra pod on a changed node after a failure', [starts('new-1', V2)], { ready: 4, past: AFTER_FAILURE }],
    [
      'has moved its old damage, and lacks room',
      [fails('new-1', { unreadySeconds: 9 }), PENDING],
      { past: ONE_BROKEN, around: BUSY },
    ],
    ['has one hanging pod on a sound changed node, and starts another', [HANGS, PROVEN, starts('new-2')], {}],
    ['starts a pod on a changed node', [starts('new-1')], {}],
    ['has a pod that the scheduler has not seen', [{ ...PENDING, whyNotReady: null }], {}],
    ['has no room while a node is away', [PENDING], { past: EVICTED, around: BUSY }],
    [
      'has a pod that waits for one without room',
      [PENDING],
      { id: DB, ready: 2, past: EVICTED, around: { ...BUSY, ...LATE } },
    ],
    ['is a DaemonSet with a pod on a node in progress', [fails('busy')], { id: AGENT, around: BUSY }],
    ['is a DaemonSet that has crashed in a boot', [on('new-1', LOOPS)], { id: AGENT }],
    [
      'still gets a version that runs on changed nodes',
      [starts('new-1', V2), on('new-2', V2)],
      { ...UPDATED, around: LATE },
    ],
    ['looks Ready on a machine that noderoll has deleted', [on('deleted')], { wanted: 1, past: EVICTED }],
    ['waits for its operator', [], { id: OPERATED, ready: 3, past: EVICTED }],
  ],
  harmed: [
    [
      'has shed its old damage, and then fails',
      Array(4).fill(fails('new-1')),
      { past: { before: { ready: 4, wanted: 8 } } },
    ],
    [
      'has moved its old damage, and a younger pod crashes quickly on a changed node',
      [fails('old-1', { unreadySeconds: 100, ageSeconds: 100 }), on('new-1', { ...LOOPS, ageSeconds: 70 })],
      { past: ONE_BROKEN },
    ],
    [
      'has one pod that never started, and loses the one that ran',
      [fails('old-1', { unreadySeconds: 620 }), fails('new-1')],
      { id: AGENT, wanted: 2, past: { had: 1 } },
    ],
    ['lacks far more room than one lost node had', Array(9).fill(PENDING), { wanted: 10, around: { lostNodes: 1 } }],
    [
      'crashes every six minutes',
      [on('new-1', { ageSeconds: 1_300, crash: { count: 3, ranSeconds: 360, upSeconds: 99 } })],
      {},
    ],
    ['fails mostly on changed nodes', [fails('old-1'), fails('new-1'), fails('new-1')], { wanted: 40 }],
    [
      'loops there, beside an old pod on a dead node',
      [on('new-1', { crash: { count: 20, ranSeconds: 1, upSeconds: 0 } }), fails('dead', { unreadySeconds: 700 })],
      { past: ONE_BROKEN },
    ],
    ['fails on a changed node', [fails('new-1')], {}],
    ['is Ready between two crashes there', [on('new-1', LOOPS)], {}],
    ['is a DaemonSet in a crash loop', [on('new-1', LOOPS)], { id: AGENT, around: LATE }],
    ['is past its time to start there', [on('new-1', { ready: false, ageSeconds: 301 })], {}],
    ['is new, and fails only there', [fails('new-1')], { past: { had: null } }],
    ['has lost its only pod on an unchanged node', [fails('old-1')], { wanted: 1, budgets: budgetFor(0, 1) }],
    ['has lost half of its pods on unchanged nodes', [fails('old-1'), fails('old-1')], {}],
    ['has lost them one by one', [fails('old-1'), fails('old-1')], { past: { failedFirst: ['old-1'] } }],
    ['is new, has run, and is down', [fails('old-1', { wasReady: true })], { wanted: 1, past: { had: null } }],
    ['was starting at the baseline, has run, and is down', [fails('old-1')], { wanted: 1, past: { had: 1 } }],
    ['stays on a machine that noderoll has deleted', [on('deleted')], { wanted: 1, past: EVICTED, around: LATE }],
    [
      'fails on a changed node, after a pod on an unchanged one has healed',
      [fails('new-1')],
      { past: { failedFirst: ['old-1'] } },
    ],
    ['is restarted while its node changes, and fails there', [fails('new-1', V2)], { ...UPDATED, id: DB }],
    ['fails there after kubectl rollout restart', [fails('new-1', RESTART)], {}],
    ['fails there after a restart, and starts elsewhere', [starts('old-1', RESTART), fails('new-1', RESTART)], {}],
    ['fails there after a restart, and elsewhere without it', [fails('old-1'), fails('new-1', RESTART)], { wanted: 8 }],
    ['fails there after its second restart', [fails('new-1', RESTART), restartedAt('dawn')], { wanted: 2 }],
    [
      'has filled the only room for an evicted pod with a new version that fails',
      [{ ...PENDING, ...V2 }, fails('new-1', V2)],
      { ...UPDATED, ready: 3 },
    ],
    [
      'has one crash loop on a sound changed node',
      [
        { ...HANGS, ...LOOPS },
        { ...PROVEN, readySeconds: 490 },
      ],
      {},
    ],
    ['has died with two nodes that an autoscaler has made up for', [fails('dead'), fails('deleted')], { wanted: 2 }],
    [
      'has returned to a deleted machine beside a scale-down',
      [on('deleted', SUCCESSOR)],
      { wanted: 1, past: EVICTED, around: { ...LATE, lostNodes: 1 } },
    ],
    ['was preempted', [PENDING, PENDING], {}],
    ['has no pod, because a webhook is down', [], { ready: 0, workload: { whyNoPods: 'webhook' } }],
    ['fails on both with different templates', [fails('new-1'), fails('old-1', V2)], { wanted: 8 }],
    ['is only starting on the unchanged node', [fails('new-1'), starts('old-1')], { wanted: 8 }],
    ['has only a hiccup there', [fails('new-1'), fails('old-1', { unreadySeconds: 5 })], { wanted: 8 }],
    ['VMSS-13 also fails on a dead node', [fails('new-1'), fails('dead')], { id: AGENT }],
    ['has only old damage on the unchanged node', [fails('new-1'), fails('old-1', OLD)], { past: ONE_BROKEN }],
    ['has healed, and its moved pod fails', [HEALED, fails('old-1', SUCCESSOR)], { past: BROKEN_AND_EVICTED }],
    ['does not start again after its eviction', [fails('old-1', SUCCESSOR)], { past: EVICTED }],
    ['was evicted in the middle of its update, and does not start again', [V2, fails('old-1', V2)], { past: EVICTED }],
    ['does not start again in its old version, although a deploy has begun', [fails('old-1', SUCCESSOR)], UPDATED],
    ['is restarted after that failure', [fails('old-1', V2)], { ...UPDATED, past: { ...EVICTED, hasFailed: true } }],
    ['has no room although all nodes are back', [PENDING], { past: EVICTED }],
    ['gets no successor', [], { ready: 3, past: EVICTED, around: LATE }],
    [
      'still gets a version that runs only on unchanged nodes',
      [starts('new-1', V2), on('old-1', V2)],
      { around: LATE },
    ],
    ['is a DaemonSet whose update is stuck', [fails('old-1', V2)], { id: AGENT, workload: { isUpdating: true } }],
    [
      'newly fails on both, and runs on no changed node',
      [fails('new-1'), fails('old-1')],
      { wanted: 8, past: { failedFirst: ['old-1'] } },
    ],
    [
      'has one more failing pod than before its nodes changed',
      [fails('new-1'), fails('new-2')],
      { wanted: 8, past: { failedFirst: ['new-1'] } },
    ],
    ['has lost all its pods with two nodes', Array(4).fill(fails('dead')), { around: { lostNodes: 2 } }],
    ['has run, was scaled to zero, and now fails on a changed node', [fails('new-1')], { wanted: 1, past: { had: 0 } }],
    ['has run only until its eviction', [fails('old-1', SUCCESSOR)], { wanted: 1, past: { ...EVICTED, had: null } }],
    ['has a new version that was Ready on a changed node', [fails('new-1', { ...V2, wasReady: true })], {}],
    ['gets a new version there after a failure', [fails('new-1', V2)], { past: { hasFailed: true } }],
    ['returns from its eviction with a version that waited', [fails('old-1', V2)], { id: DB, past: EVICTED }],
    ['fails on one machine, as its neighbors do', [HANGS, PROVEN], { around: { hasSoundNeighbors: () => false } }],
    ['fails twice on changed nodes, and runs on another', [HANGS, HANGS, PROVEN], { wanted: 12 }],
    ['fails after a time that its twin has not outlasted', [HANGS, { ...PROVEN, readySeconds: 179 }], {}],
    ['fails beside a twin from before the change', [HANGS, on('new-2')], {}],
    ['fails alone, but in place of an evicted pod', [HANGS, PROVEN], { past: EVICTED }],
    ['has an extra pod that fails there after a failure', [fails('new-1', V2)], { ready: 4, past: AFTER_FAILURE }],
    ['fails alone again after a failure', [HANGS, PROVEN], { past: { hasFailed: true } }],
    ['is a DaemonSet that fails on only one changed node', [HANGS, PROVEN], { id: AGENT }],
    ['is a crashed virtual machine', [fails('new-1', { phase: 'Failed' })], { id: OPERATED, ready: 0 }],
  ],
  tolerated: [
    ['has a pod on a spot node that is gone', [on('deleted')], { past: EVICTED, around: { lostNodes: 1 } }],
    ['has pods on a dead node', [fails('dead'), fails('dead')], {}],
    ['has lost the room of two pods with one dead node', [fails('dead'), PENDING], { around: { lostNodes: 1 } }],
    ['fails on one unchanged node', [fails('old-1')], {}],
    ['stays within its budget', [fails('old-1'), fails('old-1')], { budgets: budgetFor(2) }],
    ['has one hanging pod on a sound changed node', [HANGS, PROVEN], {}],
    ['newly fails on both, and runs on another changed node', [HANGS, PROVEN, fails('old-1')], { wanted: 8 }],
    ['is a preview without an image', [fails('new-1', { hasStarted: false })], { wanted: 1, past: { had: null } }],
    [
      'has never run, and has lost its node with others',
      [fails('dead')],
      { wanted: 1, past: { had: null }, around: { lostNodes: 2 } },
    ],
    [
      'was starting at the baseline, has never run, and has got a further node',
      [fails('old-1', { unreadySeconds: 620 }), fails('new-1')],
      { id: AGENT, wanted: 2, past: { had: null } },
    ],
    ['had a bad deploy under way at its eviction', [fails('new-1', V2)], { past: EVICTED }],
    ['stays within its limit after the loss of many nodes', [fails('dead')], { around: { lostNodes: 9 } }],
    ['has a bad deploy after an earlier restart', [fails('new-1', RESTART), restartedAt('noon')], { wanted: 2 }],
    ['has a bad deploy that drops the time of a restart', [fails('new-1', V2), restartedAt('noon')], { wanted: 2 }],
    ['fails on an unchanged node after a restart', [fails('old-1', RESTART)], UPDATED],
    [
      'has no room for a bad deploy that came after its drain',
      [{ ...PENDING, ...V2 }, fails('new-1', V2)],
      { ready: 3 },
    ],
    [
      'had no room for a bad deploy before its eviction',
      [{ ...PENDING, ...V2 }, fails('new-1', V2)],
      { ready: 3, past: { evicted: { ...EVICTED.evicted, ready: 3 } } },
    ],
    ['had a failing restart under way at its eviction', [fails('old-1', RESTART)], { past: EVICTED }],
    ['fails on both after a restart', [fails('old-1', RESTART), fails('new-1', RESTART)], { ready: 3 }],
    ['fails on both after a deploy', [fails('new-1', V2), fails('old-1', V2)], { ...UPDATED, ready: 3 }],
    [
      'has old damage on the changed node, and new damage elsewhere',
      [fails('new-1', OLD), fails('old-1')],
      { past: ONE_BROKEN },
    ],
    ['has a pod that failed before noderoll moved it', [fails('new-1')], { id: DB, past: { failedFirst: ['new-2'] } }],
    ['fails on a changed node with a version that has never run', [fails('new-1', V2)], {}],
    ['is new, and crashes everywhere', [on('new-1', LOOPS), on('old-1', LOOPS)], { wanted: 2, past: { had: null } }],
    ['is a placeholder', [{ ...PENDING, priority: -10 }], { wanted: 1, past: EVICTED }],
    ['had its only pod on a dead node', [fails('dead')], { wanted: 1, around: { lostNodes: 1 } }],
    ['gets no pod from its operator', [], { id: OPERATED, ready: 3, past: EVICTED, around: LATE }],
    [
      'is a DaemonSet with a pod that its status leaves out',
      [fails('old-1'), on('new-1'), on('new-2')],
      { id: AGENT, wanted: 3, ready: 1 },
    ],
  ],
}

describe.each(Object.entries(TABLE))('the verdict is %s for a workload that', (verdict, rows) => {
  it.each(rows)('%s', (_, pods, situation) => {
    expect(judged(pods, situation).verdict).toBe(verdict)
  })
})

describe('the words for a harmed workload', () => {
  it('do not blame the change for an outage elsewhere, and offer to skip only that workload', () => {
    const selector = { matchLabels: { app: 'web' }, matchExpressions: [] }
    const down = judged([fails('old-1')], { wanted: 1, workload: { selector } })

    expect(down.why).toMatch(/web has 0 of 1 pods Ready: pod shop\/web-0 on old-1 .*may not be the cause/)
    expect(skipRemedies([down])[0]?.spec).toEqual({
      workloads: { skip: [{ namespace: 'shop', matchLabels: { app: 'web' } }] },
    })
  })

  it('do not call a restart a new version', () => {
    expect(judged([fails('new-1', RESTART)], UPDATED).why).toMatch(
      /on new-1 .*\. After a restart, its new pods fail only on/,
    )
  })

  it('name a crash loop', () => {
    expect(judged([on('new-1', LOOPS)]).why).toContain('keeps crashing (3 restarts)')
  })
})

it.each<[string, Partial<NodeRecord>, boolean]>([
  ['is healthy', {}, true],
  ['has a taint of an administrator', { taints: ['gpu:NoSchedule'] }, true],
  ['is not Ready', { ready: 'notReady' }, false],
  ['has a full disk', { taints: ['node.kubernetes.io/disk-pressure:NoSchedule'] }, false],
])('learns from the pods of an unchanged node that %s', (_, node, counts) => {
  expect(unchangedNodes({ members: [], outsiders: [aNode('w-1', node)] }, []).has('w-1')).toBe(counts)
})

it('does not clear the change of a failure on an unchanged node', () => {
  expect(judged([fails('old-1')]).why).toMatch(/on old-1 is not Ready.*cannot tell whether the change is the cause$/)
})

it.each<[string, Pod[], Partial<Past>, boolean]>([
  ['a new pod that runs', [PROVEN, starts('new-2')], {}, true],
  ['no other pod', [], {}, false],
  ['another pod that newly fails', [PROVEN, fails('new-2')], {}, false],
  ['a preview that has never run', [PROVEN, fails('new-2')], { had: null }, true],
  ['old damage', [PROVEN, fails('new-2')], ONE_BROKEN, true],
])('whether a changed node looks sound with %s', (_, pods, past, isSound) => {
  expect(areSound(podsOf(pods), () => ({ ...WHOLE, ...past }), AROUND)).toBe(isSound)
})

it.each<[string, Partial<NodeRecord>[], number, number]>([
  ['the only one has died', [{ ready: 'unknown' }], 2, 1],
  ['it was dead before', [{ ready: 'unknown' }], 1, 0],
  ['another one lives', [{ ready: 'unknown' }, {}], 3, 0],
  ['an autoscaler removes it', [{ ready: 'unknown', busyWith: 'cluster-autoscaler' }], 2, 0],
])('the lost worker nodes if %s', (_, workers, before, lost) => {
  const nodes = [aNode('c-1', { controlPlane: true }), ...workers.map((one, at) => aNode(`w-${at}`, one))]

  expect(allWorkersLost(nodes, before)).toHaveLength(lost)
})

it.each([
  ['pr-*', 'pr-123', true],
  ['pr-*', 'prod', false],
  ['pr-*', 'my-pr-1', false],
  ['*-dev', 'shop-dev', true],
  ['*-dev', 'shop-dev-2', false],
  ['team-*-pr-*', 'team-a-pr-1', true],
  ['team-*-pr-*', 'team-a', false],
  ['a*a', 'a', false],
  ['pr', 'pr-1', false],
])('whether workloads.skip with the namespace %s skips %s', (pattern, namespace, skips) => {
  const skip = [{ namespace: pattern, ...WORKLOAD.selector }]
  const subject = { id: `Deployment ${namespace}/web`, workload: WORKLOAD, pods: [] }

  expect(isSkipped(subject, { workloads: { ...DEFAULT_POLICY, skip } })).toBe(skips)
})

it.each<[string, Partial<NodeRecord>[], string[], number]>([
  ['a node is gone', [{}], [], 1],
  ['a node is in progress', [{ ready: 'unknown', unknownSince: '2001' }, {}], ['w-0'], 0],
  ['a new node hides a silent one', [{ ready: 'unknown', unknownSince: '2001' }, {}, {}], [], 1],
  ['that one was silent before', [{ ready: 'unknown', unknownSince: '1999' }, {}, {}], [], 0],
])('the nodes that a cluster of two has lost if %s', (_, some, inProgress, lost) => {
  const nodes = some.map((one, at) => aNode(`w-${at}`, one))

  expect(lostSince({ at: '2000', nodes: 2 }, nodes, new Set(inProgress))).toBe(lost)
})

it.each([
  ['old-1', true],
  ['new-2', false],
])('doubts the blame only if the workload also fails on an unchanged node (%s)', (node, doubts) => {
  expect(judged([fails('new-1'), fails(node)]).why.includes('may not be the cause')).toBe(doubts)
})
