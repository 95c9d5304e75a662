import { expect, it } from 'vitest'
import { type Occasion, warningsAfter } from '../../../../src/core/workloads/waiting.ts'
import { EVICTED, fails, judged, LATE, OPERATED, PENDING, type Pod, type Situation, starts, V2 } from './situations.ts'

const RAN: Pod = { ...V2, wasReady: true }

it.each<[string, Pod[], Situation, boolean]>([
  [
    'its template has changed since its eviction',
    [fails('new-1')],
    { past: EVICTED, workload: { revision: 'b' } },
    true,
  ],
  ['only its new version fails', [fails('new-1', RAN)], {}, true],
  ['both its versions fail', [fails('new-1', RAN), fails('new-2')], {}, true],
  ['it has the same template as at its eviction', [fails('new-1')], { past: EVICTED }, false],
  ['its only version is down', [fails('new-1')], { wanted: 1 }, false],
])('whether the error suggests a rollback of a harmed workload if %s', (_, pods, situation, suggests) => {
  expect(judged(pods, situation).why.includes('roll it back')).toBe(suggests)
})

it.each<[string, Pod[], Situation, RegExp]>([
  ['a quota forbids its pods', [], { ready: 0, workload: { whyNoPods: 'exceeded quota' } }, /Ready: exceeded quota/],
  ['its controller is silent', [], { ready: 3 }, /its controller has not created a new pod$/],
  [
    'its operator creates no pod',
    [],
    { id: OPERATED, ready: 3, past: EVICTED, around: LATE },
    /Check that its operator/,
  ],
  ['it is a placeholder', [{ ...PENDING, priority: -1 }], {}, /negative priority/],
])('the reason for a missing pod if %s', (_, pods, situation, reason) => {
  expect(judged(pods, situation).why).toMatch(reason)
})

const GIVEN_UP = { id: OPERATED, ready: 3, past: EVICTED, around: LATE }
const OCCASIONS: Occasion[] = [
  { kind: 'beforeNode', awaited: [] },
  { kind: 'beforeChange', pool: 'worker' },
  { kind: 'atEnd' },
]

it.each<[string, Pod[], Situation, Occasion['kind'][]]>([
  ['is whole', [], { around: LATE }, []],
  ['has a small loss on an unchanged node', [fails('old-1')], {}, ['atEnd']],
  ['has just begun a deploy', [starts('old-1')], {}, []],
  ['has just started a successor', [starts('old-1')], { past: EVICTED }, []],
  ['is still starting a pod at the time limit', [starts('old-1')], { around: LATE }, ['atEnd']],
  ['is new, and starts its first pod', [starts('old-1')], { wanted: 1, past: { had: null } }, []],
  [
    'has never run, and starts again after its eviction',
    [starts('new-1')],
    { wanted: 1, past: { had: null, evicted: { ...EVICTED.evicted, ready: 0 } } },
    ['atEnd'],
  ],
  ['gets no successor from its operator', [], GIVEN_UP, ['beforeNode', 'atEnd']],
  ['belongs to an operator, and has a small loss', [fails('old-1')], { id: OPERATED }, ['atEnd']],
  ['is a placeholder without room', [{ ...PENDING, priority: -1 }], {}, ['atEnd']],
])('the waits that warn of a workload that %s', (_, pods, situation, kinds) => {
  const one = judged(pods, situation)

  const warnings = OCCASIONS.flatMap((occasion) => warningsAfter(occasion, [one]).map((why) => [occasion.kind, why]))

  expect(warnings).toEqual(kinds.map((kind) => [kind, one.why]))
})
