import { expect, it } from 'vitest'
import { harmInSoak, isShaky } from '../../../../src/core/workloads/waiting.ts'
import {
  DB,
  EVICTED,
  fails,
  judged,
  LATE,
  LOOPS,
  on,
  PENDING,
  type Pod,
  RESTARTED,
  SINCE_BASELINE,
  type Situation,
  starts,
  V2,
  WEB,
} from './situations.ts'

const ON_CHANGED = [{ id: WEB, failsOnChanged: true }]
const ELSEWHERE = [{ id: WEB, failsOnChanged: undefined }]
const restartedAt = (ms: number): Pod => ({
  ...V2,
  annotations: { 'kubectl.kubernetes.io/restartedAt': new Date(ms).toISOString() },
})

it.each<[string, Pod[], object[], Situation?]>([
  ['a crash loop on the canary', [on('new-1', LOOPS)], ON_CHANGED],
  ['a first crash there', [on('new-1', RESTARTED)], ON_CHANGED],
  ['a failure there, beside a successor without room', [fails('new-1'), PENDING], ON_CHANGED, { past: EVICTED }],
  ['a successor that does not exist', [], ELSEWHERE, { ready: 3, past: EVICTED }],
  ['a pod that has been starting since the baseline', [starts('old-1')], ELSEWHERE, SINCE_BASELINE],
  ['the extra pod of a restart on the canary', [fails('new-1', restartedAt(9_000))], ON_CHANGED, { ready: 4 }],
  ['that of a restart from before the change', [fails('new-1', restartedAt(-9_000))], [], { ready: 4 }],
  ['a restart elsewhere', [on('old-1', RESTARTED)], []],
  ['an outage elsewhere', [fails('old-1'), fails('old-1')], ELSEWHERE],
  ['a small loss elsewhere', [fails('old-1')], []],
])('a soak and %s', (_, pods, harms, situation) => {
  const found = harmInSoak(judged(pods, { around: LATE, ...situation }))

  expect(found.map(({ id, failsOnChanged }) => ({ id, failsOnChanged }))).toEqual(harms)
})

it('a soak offers to skip a workload that is down elsewhere', () => {
  const [harm] = harmInSoak(judged([fails('old-1')], { wanted: 1 }))

  expect(harm?.remedies).toMatchObject([{ spec: { workloads: { skip: [{ namespace: 'shop' }] } } }])
})

it.each<[string, Pod[], Situation, boolean]>([
  ['a pod has just restarted', [RESTARTED], {}, true],
  ['that pod was broken before', [RESTARTED], { past: { before: { ready: 3, wanted: 4 } } }, false],
  ['its first pod has just restarted', [RESTARTED], { wanted: 1, past: { had: null } }, false],
  ['a pod starts again after a crash', [starts('new-1', RESTARTED)], {}, true],
  ['a deploy ends a pod that has crashed', [{ ...RESTARTED, terminating: true }], { id: DB }, false],
  ['a new pod starts', [starts('new-1')], {}, false],
  ['a pod does not exist yet', [], { ready: 3 }, false],
  ['a pod on an unchanged node has just turned unready', [fails('old-1', { unreadySeconds: 5 })], {}, true],
  ['that failure has lasted', [fails('old-1', { unreadySeconds: 30 })], {}, false],
])('whether a proof needs more time for a workload if %s', (_, pods, situation, needsTime) => {
  expect(isShaky(judged(pods, situation))).toBe(needsTime)
})
