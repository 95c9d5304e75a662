import { describe, expect, it } from 'vitest'
import type { Cause } from '../../../../src/core/workloads/causes.ts'
import type { Verdict } from '../../../../src/core/workloads/judgement.ts'
import {
  AGENT,
  BUSY,
  budgetFor,
  DB,
  EVICTED,
  fails,
  judged,
  LATE,
  OPERATED,
  on,
  PENDING,
  type Pod,
  type Situation,
  starts,
  V2,
} from './situations.ts'

type Row = [string, Pod[], Situation, Verdict, Cause[]]

const ENDS: Pod = { terminating: true, deletionAgeSeconds: 10, overdueSeconds: 0 }
const QUOTA = { workload: { whyNoPods: 'exceeded quota' } }
const UPDATING = { id: AGENT, workload: { isUpdating: true } } as const
const CRASHED = fails('new-1', { phase: 'Failed' })
const WAITS_FOR_VOLUME = fails('new-1', { hasStarted: false, claims: ['data'], ageSeconds: 400 })
const deletedOn = (node: string, deletionAgeSeconds: number) => on(node, { terminating: true, deletionAgeSeconds })
const ONE = { wanted: 1, ready: 0 }

const TABLE: Record<string, Row[]> = {
  'has a pod without room': [
    ['because another pod has preempted it', [PENDING], {}, 'tolerated', ['foreign']],
    ['since its eviction', [PENDING], { past: EVICTED }, 'harmed', ['blamed']],
    ['although all its evicted pods have returned', [PENDING], { wanted: 5, past: EVICTED }, 'tolerated', ['foreign']],
    [
      'that it has added, while an old pod restarts',
      [PENDING, starts('old-1')],
      { wanted: 5, past: { had: 4 } },
      'recovering',
      ['starting', 'scaled'],
    ],
    [
      'since its eviction, and an old pod has failed before it',
      [PENDING, fails('old-1')],
      { wanted: 20, past: { evicted: { ...EVICTED.evicted, ready: 19, wanted: 20 } } },
      'harmed',
      ['foreign', 'blamed'],
    ],
    [
      'that it has added, and fails on a changed node',
      [PENDING, fails('new-1')],
      { wanted: 5, past: { had: 4 } },
      'harmed',
      ['blamed', 'scaled'],
    ],
    [
      'since its eviction, while a pod of a bad deploy has a node',
      [PENDING, fails('old-1', V2)],
      { wanted: 5, past: { ...EVICTED, had: 4 } },
      'harmed',
      ['foreign', 'blamed'],
    ],
    [
      'beside a pod of its StatefulSet that is starting',
      [PENDING, starts('new-1')],
      { id: DB, past: EVICTED },
      'harmed',
      ['starting', 'blamed'],
    ],
  ],
  'lacks a pod that does not exist': [
    [
      'because a quota forbids it to grow',
      [],
      { ...QUOTA, wanted: 5, ready: 4, past: { had: 4 } },
      'whole',
      ['scaled'],
    ],
    ['because a quota forbids a pod that noderoll never evicted', [], { ...QUOTA, ready: 3 }, 'tolerated', ['foreign']],
    ['because a quota forbids the successor', [], { ...QUOTA, ready: 3, past: EVICTED }, 'harmed', ['blamed']],
    [
      'because a quota forbids the successor, and a further pod',
      [],
      { ...QUOTA, wanted: 5, ready: 3, past: { ...EVICTED, had: 4 } },
      'harmed',
      ['blamed', 'scaled'],
    ],
    [
      'because of a quota, while another pod of its Deployment starts',
      [starts('new-1')],
      { ...QUOTA, ready: 2, past: EVICTED },
      'harmed',
      ['starting', 'blamed'],
    ],
    [
      'because its StatefulSet grows behind a failing pod',
      [fails('new-1')],
      { id: DB, wanted: 6, ready: 3, past: { had: 4 } },
      'harmed',
      ['blamed', 'scaled', 'scaled'],
    ],
    [
      'while its operator has had 29 s',
      [],
      { id: OPERATED, ready: 3, past: EVICTED, around: { waitedSeconds: 29 } },
      'recovering',
      ['starting'],
    ],
    [
      'after its operator has had 30 s',
      [],
      { id: OPERATED, ready: 3, past: EVICTED, around: { waitedSeconds: 30 } },
      'tolerated',
      ['optional'],
    ],
    [
      'for its DaemonSet, while a node is in progress',
      [on('new-1'), on('new-2'), on('old-1')],
      { id: AGENT, ready: 0, around: { ...BUSY, ...LATE } },
      'recovering',
      ['needsNode'],
    ],
    [
      'for its DaemonSet, although all nodes are back',
      [on('new-1'), on('new-2'), on('old-1')],
      { id: AGENT, ready: 0, around: LATE },
      'tolerated',
      ['foreign'],
    ],
  ],
  'has a pod that has not started': [
    [
      'and needs no volume of the dead node',
      [{ ...WAITS_FOR_VOLUME, claims: [] }, deletedOn('dead', 402)],
      ONE,
      'harmed',
      ['blamed'],
    ],
    [
      'long after a node died with another of its pods',
      [WAITS_FOR_VOLUME, deletedOn('dead', 5_000)],
      ONE,
      'harmed',
      ['blamed'],
    ],
    [
      'and its predecessor hangs on a living node',
      [WAITS_FOR_VOLUME, deletedOn('old-1', 402)],
      ONE,
      'harmed',
      ['blamed'],
    ],
    [
      'and its predecessor hangs on a changed node that has died',
      [WAITS_FOR_VOLUME, deletedOn('new-2', 402)],
      { ...ONE, around: { living: new Set(['new-1']) } },
      'harmed',
      ['blamed'],
    ],
  ],
  'has a pod that is starting at the time limit': [
    ['in place of an evicted pod', [starts('old-1')], { past: EVICTED, around: LATE }, 'harmed', ['blamed']],
    [
      'while it grows beyond its evicted pods',
      [starts('old-1')],
      { wanted: 5, past: EVICTED, around: LATE },
      'recovering',
      ['starting'],
    ],
    ['and no other', [starts('old-1')], { wanted: 1, around: LATE }, 'harmed', ['foreign']],
  ],
  'has a pod that ends': [
    ['on a node in progress', [on('busy', ENDS)], { id: DB, around: BUSY }, 'recovering', ['starting']],
    [
      'past its grace period on a node in progress',
      [on('busy', { ...ENDS, overdueSeconds: 60 })],
      { id: DB, around: BUSY },
      'recovering',
      ['needsNode'],
    ],
    ['in an update of its StatefulSet', [on('new-1', ENDS)], { id: DB }, 'recovering', ['starting']],
    [
      'and has hung on a changed node for five minutes',
      [on('new-1', { ...ENDS, overdueSeconds: 300 })],
      { id: DB },
      'harmed',
      ['blamed'],
    ],
    [
      'and hangs there, while its ReplicaSet starts the next one',
      [on('new-1', { ...ENDS, overdueSeconds: 300 }), starts('old-1')],
      { ready: 3 },
      'recovering',
      ['starting'],
    ],
    ['because its operator has scaled down', [on('new-1', ENDS)], { id: OPERATED }, 'whole', []],
  ],
  'has finished pods': [
    ['that its ReplicaSet has just begun to replace', [CRASHED], {}, 'recovering', ['starting']],
    ['from two crashes of one virtual machine', [CRASHED, CRASHED], { id: OPERATED, ready: 0 }, 'harmed', ['blamed']],
    [
      'of a virtual machine that was shut down',
      [{ ...CRASHED, phase: 'Succeeded' }],
      { id: OPERATED, ready: 0 },
      'whole',
      [],
    ],
    ['that its operator is deleting', [{ ...CRASHED, ...ENDS }], { id: OPERATED, ready: 0 }, 'whole', []],
  ],
  'is a DaemonSet in an update': [
    ['whose new pod is starting', [starts('old-1', V2)], UPDATING, 'recovering', ['starting']],
    ['whose new pod has no room', [{ ...PENDING, ...V2 }], UPDATING, 'tolerated', ['foreign']],
    ['whose old pod fails', [fails('old-1')], UPDATING, 'tolerated', ['foreign']],
    ['whose new version runs on another node', [fails('old-1', V2), V2], UPDATING, 'tolerated', ['foreign']],
    [
      'that is stuck, beside a failing old pod',
      [fails('old-1', V2), fails('old-2')],
      { ...UPDATING, budgets: budgetFor(2) },
      'harmed',
      ['foreign', 'foreign'],
    ],
  ],
  'had old damage': [
    [
      'of one pod, has shrunk to a single one, and has lost that',
      [fails('new-1')],
      { wanted: 1, past: { before: { ready: 7, wanted: 8 } } },
      'harmed',
      ['blamed'],
    ],
    [
      'of half its pods, and has shrunk to half its size',
      [fails('new-1'), fails('new-2')],
      { past: { before: { ready: 4, wanted: 8 } } },
      'whole',
      [],
    ],
    [
      'on an unchanged node, and lacks a pod on a node in progress',
      [fails('busy', { unreadySeconds: 500 }), fails('old-1', { unreadySeconds: 100 })],
      { past: { before: { ready: 3, wanted: 4 } }, around: BUSY },
      'recovering',
      ['needsNode'],
    ],
    [
      'of a pod without room, and now also fails on a changed node',
      [fails('new-1', { unreadySeconds: 100 }), { ...PENDING, ageSeconds: 500 }],
      { past: { before: { ready: 3, wanted: 4 } } },
      'harmed',
      ['blamed'],
    ],
    [
      'on an unchanged node, and fails on a changed one while a third is in progress',
      [fails('new-1', { unreadySeconds: 100 }), fails('old-1', { unreadySeconds: 500 })],
      { past: { before: { ready: 3, wanted: 4 } }, around: BUSY },
      'harmed',
      ['blamed'],
    ],
  ],
  'has a failing pod on a changed node': [
    [
      'after its predecessor has failed on a node that is now in progress',
      [fails('new-1')],
      { past: { failedFirst: ['old-1'] }, around: { inProgress: new Set(['old-1']) } },
      'tolerated',
      ['foreign'],
    ],
    [
      'that had failed there before the change, beside a pod that is starting',
      [fails('new-1'), starts('new-2')],
      { past: { failedFirst: ['new-1'] } },
      'recovering',
      ['foreign', 'starting'],
    ],
    [
      'that has replaced a pod of a dead node, and has got its volume',
      [{ ...WAITS_FOR_VOLUME, hasStarted: true }, deletedOn('dead', 402)],
      ONE,
      'harmed',
      ['blamed'],
    ],
  ],
}

describe.each(Object.entries(TABLE))('the causes of the missing pods of a workload that %s', (_, rows) => {
  it.each(rows)('%s', (_, pods, situation, verdict, causes) => {
    const found = judged(pods, situation)

    expect([found.verdict, found.gaps.map(({ cause }) => cause)]).toEqual([verdict, causes])
  })
})
