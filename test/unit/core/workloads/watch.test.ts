import { expect, it } from 'vitest'
import { termsOf } from '../../../../src/core/model/terms.ts'
import type { Judged } from '../../../../src/core/workloads/judgement.ts'
import { ListedPods } from '../../../../src/core/workloads/pod-lookup.ts'
import { hasNoExcuse, isAlarming, isOverdue, type Standing, standingOf } from '../../../../src/core/workloads/watch.ts'
import { aPod } from '../../../support/builders.ts'
import { BUSY, EVICTED, fails, judged, on, PENDING, starts } from './situations.ts'

const [PATIENCE, LOOK] = [180, 5]
const ONE = { wanted: 1, past: { ...EVICTED, evicted: { ...EVICTED.evicted, ready: 1, wanted: 1 } } }
const STUCK = on('new-1', { ready: false, hasStarted: false })
const NO_PODS = new ListedPods([])

/** Ages the failing pods from 0, and returns the time at which `isDue` first holds. */
function dueAfter(at: (seconds: number) => Judged, isDue: (one: Standing) => boolean, event?: string): number | null {
  let standing: Standing | null = null
  for (let seconds = 0; seconds < 2_000; seconds += LOOK) {
    const look = { pods: NO_PODS, seconds: standing ? LOOK : 0, startFaults: new Map([['uid-0', event ?? null]]) }
    standing = standingOf(at(seconds), standing ?? undefined, look)
    if (standing && isDue(standing)) return seconds
  }
  return null
}
const aged =
  (pod: object, situation = {}) =>
  (seconds: number) =>
    judged([{ ...pod, ageSeconds: seconds, unreadySeconds: seconds }], situation)

it.each<[string, (seconds: number) => Judged, number | null, string?]>([
  ['is down with a fault', aged(fails('new-1'), ONE), 180],
  ['is down with a fault on an unchanged node', aged(fails('old-1'), { wanted: 1 }), 180],
  ['is down, and only an event shows why', aged(STUCK, ONE), 180, 'FailedAttachVolume'],
  ['is down without a fault', aged(STUCK, ONE), 600],
  ['still serves beside a fault', aged(fails('new-1'), { past: EVICTED }), 360],
  ['still serves beside a slow pod', aged(STUCK, { past: EVICTED }), 600],
  ['has lost a pod within its limit for another cause', aged(fails('old-1')), null],
  ['is down with its dead node', aged(fails('dead'), { wanted: 1 }), 600],
  ['waits for its node', aged(PENDING, { ...ONE, around: BUSY }), null],
  ['has no node, although the plan has found room', aged(PENDING, { ...ONE, around: termsOf({}) }), 180],
  ['has no node, and may get one', aged(PENDING, { ...ONE, around: termsOf({ withoutRoom: 'autoscaler' }) }), 600],
  ['always has some pod that starts', () => judged([starts('new-1')], { past: EVICTED }), null],
  ['was down before the job', aged(fails('new-1'), { wanted: 1, past: { before: { ready: 0, wanted: 1 } } }), null],
])('stops for a workload that %s', (_, at, seconds, event) => {
  expect(dueAfter(at, (one) => isOverdue(one, PATIENCE), event)).toBe(seconds)
})

it.each<[string, (seconds: number) => Judged, number | null]>([
  ['is down with a fault', aged(fails('new-1'), ONE), 60],
  ['is down, and has had its time to start', aged(STUCK, ONE), 300],
  ['still serves', aged(fails('new-1'), { past: EVICTED }), null],
])('raises the alarm for a workload that %s', (_, at, seconds) => {
  expect(dueAfter(at, isAlarming)).toBe(seconds)
})

const now = (one: Judged, id = one.id) =>
  standingOf({ ...one, id }, undefined, { pods: NO_PODS, seconds: 0, startFaults: new Map() }) as Standing
const DB = 'StatefulSet shop/db'
const dbUpFor = (readySeconds: number) =>
  new ListedPods([
    aPod({ namespace: 'shop', controller: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }, readySeconds }),
  ])
const CRASHED = fails('old-1', { crash: { count: 5, ranSeconds: 1, upSeconds: 0, beganSeconds: 100 } })

it.each<[string, Judged[], ListedPods, boolean]>([
  ['nothing else is down', [], NO_PODS, true],
  ['its server starts', [judged([starts('new-1')], ONE)], NO_PODS, false],
  ['its server waits for a node that returns', [judged([PENDING], { ...ONE, around: BUSY })], NO_PODS, false],
  [
    'its server waits for a node that does not',
    [judged([PENDING], { ...ONE, around: { ...BUSY, nodesReturn: false } })],
    NO_PODS,
    true,
  ],
  ['its server fails, too', [judged([fails('new-1')], ONE)], NO_PODS, true],
  ['its server is back since its last start', [], dbUpFor(90), false],
  ['it has crashed again beside its server', [], dbUpFor(110), true],
])('knows whether a client has no excuse if %s', (_, others, pods, isHopeless) => {
  const standings = others.map((one) => now(one, DB))

  expect(hasNoExcuse(now(judged([CRASHED], { wanted: 1 })), standings, [DB], pods)).toBe(isHopeless)
})
