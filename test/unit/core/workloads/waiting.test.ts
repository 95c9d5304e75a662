import { expect, it } from 'vitest'
import type { Member } from '../../../../src/core/model/member.ts'
import { timingOf } from '../../../../src/core/workloads/pod-health.ts'
import {
  afterWaiting,
  lastProofSeconds,
  newWait,
  type Occasion,
  waitedFor,
} from '../../../../src/core/workloads/waiting.ts'
import { aWorker } from '../../../support/builders.ts'
import {
  AROUND,
  BUSY,
  DB,
  EVICTED,
  fails,
  judged,
  LATE,
  on,
  PENDING,
  type Pod,
  RESTARTED,
  type Situation,
  starts,
  UNPROBED,
  WEB,
} from './situations.ts'

/** Looks each second. `others` are the pods of a second workload, for which the wait does not begin. */
function endOf(
  occasion: Occasion,
  podsAt: (second: number) => Pod[],
  othersAt = (_second: number): Pod[] => [],
  mostSeconds = 1_800,
) {
  let wait = newWait([WEB])
  for (let second = 0; second < 1_000; second++) {
    const around = { ...AROUND, ...(occasion.kind === 'beforeChange' && BUSY), waitedSeconds: second }
    const at = (id: string) => ({ ...around, waitedSeconds: waitedFor(id, wait, second, mostSeconds) })
    const all = [
      judged(podsAt(second), { around: at(WEB), past: EVICTED }),
      judged(othersAt(second), { id: DB, wanted: 1, around: at(DB) }),
    ]
    const look = afterWaiting(wait, {
      occasion,
      around,
      judged: all,
      mostSeconds,
      provesForSeconds: occasion.kind === 'beforeNode' ? 0 : 30,
    })
    if (look.outcome.kind !== 'waits') return [look.outcome.kind, second]
    wait = look.wait
  }
  return ['waits']
}

const END = { kind: 'atEnd' } as const
const NODE = { kind: 'beforeNode', awaited: [] } as const
const CHANGE = { kind: 'beforeChange', pool: 'worker' } as const
const DELETION = { kind: 'beforeDeletion', tied: [], hasSpare: true } as const
const none = (): Pod[] => []
const between = (from: number, to: number, pod: Pod) => (second: number) => (second >= from && second < to ? [pod] : [])
const failsExcept =
  (...spans: [number, number][]) =>
  (second: number): Pod[] =>
    spans.some(([from, to]) => second >= from && second < to) ? [] : [fails('new-1')]
const crashesEvery =
  (ranSeconds: number, most = Infinity) =>
  (second: number): Pod[] => {
    const count = Math.min(most, Math.floor(second / ranSeconds))
    return count === 0 ? [] : [on('new-1', { crash: { count, ranSeconds, upSeconds: second - count * ranSeconds } })]
  }

it.each<[string, Parameters<typeof endOf>, string, number]>([
  ['pays the proof for a calm cluster', [END, none], 'passes', 30],
  ['begins the proof when the pods have started', [END, between(0, 50, starts('new-1'))], 'passes', 80],
  ['pays no proof before an ordinary node', [NODE, between(0, 50, starts('new-1'))], 'passes', 50],
  ['pays it after a fault', [NODE, between(0, 50, fails('new-1'))], 'passes', 80],
  ['finishes a proof that began late', [END, between(0, 590, starts('new-1'))], 'passes', 620],
  ['fails a crash loop that is Ready at each look', [END, crashesEvery(25)], 'fails', 625],
  ['fails it before the second machine', [CHANGE, crashesEvery(25)], 'fails', 625],
  ['passes a single restart, once the next run is longer', [END, crashesEvery(20, 1)], 'passes', 82],
  ['fails a workload whose recoveries do not last', [END, failsExcept([50, 70], [90, 92], [200, 240])], 'fails', 600],
  ['passes a relapse, once the next recovery is longer', [END, failsExcept([50, 70], [100, 999])], 'passes', 160],
  [
    'takes a much later fault for no relapse',
    [END, failsExcept([10, 300], [320, 999]), between(0, 310, fails('old-1'))],
    'passes',
    350,
  ],
  ['sees clients that fail during the proof', [CHANGE, none, between(20, 999, fails('old-1'))], 'fails', 620],
  [
    'does not fail a young pod at the limit of another workload',
    [NODE, () => [fails('old-1')], between(595, 999, starts('new-1'))],
    'passes',
    600,
  ],
  [
    'gives each of two overlapping faults its own time',
    [END, between(0, 400, fails('new-1')), between(350, 900, fails('old-1'))],
    'passes',
    930,
  ],
  [
    'fails the second one at its own limit',
    [END, between(0, 400, fails('new-1')), between(350, 999, fails('old-1'))],
    'fails',
    950,
  ],
  [
    'ends at the limit of the whole wait',
    [END, between(0, 400, fails('new-1')), between(350, 900, fails('old-1')), 600],
    'fails',
    600,
  ],
  ['waits for a later deploy that takes its workload down', [END, none, between(5, 99, starts('old-1'))], 'passes', 99],
  ['waits for evicted pods before the second machine', [CHANGE, between(0, 50, starts('new-1'))], 'passes', 80],
  ['does not wait there for a pod that needs the node', [CHANGE, () => [PENDING]], 'passes', 30],
  [
    'does not wait for a deploy that begins after the evicted pods are back',
    [END, between(10, 999, starts('old-1'))],
    'passes',
    30,
  ],
  ['does not count a single restart before an ordinary node', [NODE, () => [on('new-1', RESTARTED)]], 'passes', 0],
  [
    'watches a restart there if the workload had a fault',
    [NODE, (second) => (second < 10 ? [fails('new-1')] : between(20, 100, on('new-1', RESTARTED))(second))],
    'passes',
    100,
  ],
  [
    'begins no proof for a workload that restarts after the time of the proof',
    [END, crashesEvery(20, 1), between(40, 999, on('old-1', RESTARTED))],
    'passes',
    82,
  ],
  ['gives up a doubt a minute after the time limit', [END, () => [on('new-1', RESTARTED)]], 'passes', 660],
  [
    'gives up a later doubt a minute after the limit of the whole wait',
    [END, none, between(20, 999, on('old-1', RESTARTED)), 600],
    'passes',
    660,
  ],
  [
    'keeps the clock of a fault that returns after a new pod has tried to start',
    [NODE, () => [fails('old-1')], (second) => [second < 100 || second >= 300 ? fails('new-1') : starts('new-1')]],
    'fails',
    600,
  ],
  ['lets the old machine go at once if a pod runs elsewhere', [DELETION, () => [starts('new-1')]], 'passes', 30],
  [
    'keeps the old machine until the first pod runs elsewhere',
    [DELETION, (second) => Array(second < 50 ? 4 : 3).fill(starts('new-1'))],
    'passes',
    80,
  ],
  ['keeps it for good if all pods wait on a dead node', [DELETION, () => Array(4).fill(fails('dead'))], 'fails', 600],
  [
    'does not prolong the outage of a pod that needs the node',
    [CHANGE, () => [fails('new-1')], () => [PENDING]],
    'hurries',
    0,
  ],
])('a wait %s', (_, situation, kind, second) => {
  expect(endOf(...situation)).toEqual([kind, second])
})

const AWAY = { around: BUSY, past: EVICTED }
const TIED: Situation = { id: DB, wanted: 1, around: BUSY }

it.each<[string, Occasion, Pod[], Situation, string, Situation?]>([
  ['a pod needs a node in quarantine', NODE, [PENDING], AWAY, 'waits'],
  ['that has lasted for the time limit', NODE, [PENDING], { ...AWAY, around: { ...BUSY, ...LATE } }, 'fails'],
  ['the rollout is repairing that node', NODE, [PENDING], { ...AWAY, past: { hasBaseline: false } }, 'passes'],
  ['a pod starts during that repair', NODE, [starts('new-1')], { past: { hasBaseline: false } }, 'waits'],
  ['a pod on an unchanged node has just failed', NODE, [fails('old-1', { unreadySeconds: 5 })], {}, 'waits'],
  ['a workload starts for the first time', END, [starts('new-1')], { wanted: 1, past: { had: null } }, 'passes'],
  ['its evicted pods are back, and it grows', CHANGE, [starts('new-1')], { wanted: 5, past: EVICTED }, 'passes'],
  ['a database needs its node, and a client starts', CHANGE, [starts('new-1')], AWAY, 'hurries', TIED],
  ['that client has not got its image yet', CHANGE, [starts('new-1', { hasStarted: false })], AWAY, 'waits', TIED],
  ['the database still has a replica', CHANGE, [fails('new-1')], AWAY, 'waits', { ...TIED, wanted: 2 }],
  ['a database needs its node, and another node would begin', NODE, [fails('new-1')], AWAY, 'waits', TIED],
])('the outcome of one look if %s', (_, occasion, pods, situation, kind, database) => {
  const all = [judged(pods, situation), ...(database ? [judged([PENDING], database)] : [])]
  const look = { occasion, around: AROUND, judged: all, provesForSeconds: 0, mostSeconds: 1_800 }

  expect(afterWaiting(newWait([WEB]), look).outcome.kind).toBe(kind)
})

it.each<[string, Pod[], Situation, RegExp]>([
  ['a failing pod', [fails('new-1'), fails('old-1')], {}, /Ready: pod shop\/web-0 on new-1 .*also fails on unchanged/],
  ['a replica that must catch up', [UNPROBED], {}, /pod shop\/web-0 on old-2 .*gets time to catch up/],
])('a wait names %s once', (_, pods, situation, why) => {
  const look = { occasion: NODE, around: AROUND, provesForSeconds: 0, mostSeconds: 1_800 }

  const { outcome } = afterWaiting(newWait([WEB]), { ...look, judged: [judged(pods, situation)] })

  expect(outcome).toEqual({ kind: 'waits', why: [expect.stringMatching(why)] })
})

it.each([
  [['control', 'worker'], 600, 30],
  [[], 600, 30],
  [['control'], 600, 75],
  [['etcd'], 120, 75],
  [['control'], 20, 20],
  [['control'], 3_600, 180],
])('the last proof after %j with a time limit of %i s takes %i s', (types, timeoutSeconds, seconds) => {
  const changed = types.map((type) => ({ member: { type, node: null } as Member, sinceMs: 0 }))

  expect(lastProofSeconds(changed, { ...timingOf({ timeoutSeconds }), nodesReturn: true })).toBe(seconds)
})

it.each([
  [true, 75],
  [false, 30],
])(
  'the last proof after a node of a worker pool whose control plane role is %s takes %i s',
  (controlPlane, seconds) => {
    const member = aWorker('w-1', { node: { controlPlane } })

    expect(lastProofSeconds([{ member, sinceMs: 0 }], AROUND)).toBe(seconds)
  },
)

it.each<[string, Pod, string]>([
  [
    'a restart',
    on('new-1', { name: 'web-7', crash: { count: 1, ranSeconds: 180, upSeconds: 5 } }),
    ': pod shop/web-7 ran for 3m before its restart, so its new run must reach 5m',
  ],
  ['another fault', on('new-1'), ''],
])('says why it waits after %s', (_, pod, reason) => {
  const wait = { ...newWait([]), doubted: new Map([[WEB, 30]]) }
  const around = { ...AROUND, waitedSeconds: 0 }
  const look = { occasion: NODE, around, judged: [judged([pod])], provesForSeconds: 0, mostSeconds: 1_800 }

  expect(afterWaiting(wait, look).outcome).toEqual({
    kind: 'waits',
    why: [`${WEB} has had a fault, and must stay available${reason}`],
  })
})
