import { describe, expect, it } from 'vitest'
import { newChange } from '../../../../src/core/model/change.js'
import { keyOf } from '../../../../src/core/model/machine-key.js'
import {
  afterAcceptance,
  afterLook,
  afterRest,
  emptyBaseline,
  hasRested,
  withFirstLook,
} from '../../../../src/core/workloads/baseline.js'
import { pastOf } from '../../../../src/core/workloads/past.js'
import { memoryOf, needsJudgement } from '../../../../src/core/workloads/scope.js'
import {
  AROUND,
  EVICTED,
  fails,
  judged,
  LOOPS,
  PENDING,
  type Pod,
  RESTARTED,
  type Situation,
  starts,
  V2,
  WEB,
} from './situations.js'

const AT = new Date(0).toISOString()
const EMPTY = emptyBaseline(AT, 4)
const CHANGE = newChange('worker', 'reboot', AT)
const KEY = keyOf(WEB)
const BROKEN = { ...EMPTY, broken: { [KEY]: [3, 4] as const } }
const pastIn = (baseline: typeof EMPTY, id = WEB) => pastOf(id, memoryOf(baseline, [], [], {}), { mostReady: 0 })

describe('the baseline', () => {
  it.each<[string, Pod[], Situation, number | undefined]>([
    ['nothing of a whole workload', [], {}, undefined],
    ['no pod that is starting', [starts('old-1')], {}, undefined],
    ['no single restart', [RESTARTED], {}, undefined],
    ['no pod that a deploy is ending', [{ terminating: true }], { wanted: 1 }, undefined],
    ['a failing pod', [fails('old-1')], {}, 3],
    ['a crash loop that is Ready', [LOOPS], {}, 3],
    ['a pod without room', [PENDING], {}, 3],
    ['pods that do not exist', [], { ready: 0 }, 0],
  ])('stores %s', (_, pods, situation, ready) => {
    expect(withFirstLook(EMPTY, [judged(pods, situation)], []).broken[KEY]?.[0]).toBe(ready)
  })

  it.each([
    ['its note from before the damage', EVICTED.evicted, undefined],
    ['its excuse', { ...EVICTED.evicted, excused: { ...EVICTED.evicted, ready: 3 } }, [3, 4]],
  ])('takes from the change of an older version %s', (_, note, level) => {
    const now = judged([fails('new-1'), fails('new-2')])

    expect(withFirstLook(EMPTY, [now], [{ ...CHANGE, workloads: [note] }]).broken[KEY]).toEqual(level)
  })

  it.each<[string, Pod[], number | undefined]>([
    ['forgets damage that has healed', [{ readySeconds: 30 }], undefined],
    ['keeps it while a successor may still crash', [{ readySeconds: 60, ageSeconds: 70 }], 3],
    ['never follows a loss', [fails('old-1'), fails('old-1')], 3],
  ])('%s', (_, pods, ready) => {
    expect(afterLook(BROKEN, [judged(pods, { past: pastIn(BROKEN) })]).broken[KEY]?.[0]).toBe(ready)
  })

  it.each([
    ['waits for the last of the first pods', starts('old-2'), undefined],
    ['stores that a grown workload has never run', fails('old-2', { unreadySeconds: 620 }), [0, 3]],
  ])('%s', (_, second, level) => {
    const baseline = { ...EMPTY, starting: ['uid-0', 'uid-1'].map(keyOf), running: { [KEY]: 2 } }
    const pods = [fails('old-1', { unreadySeconds: 620 }), second, starts('new-1')]

    expect(afterLook(baseline, [judged(pods, { wanted: 3, past: pastIn(baseline) })]).broken[KEY]).toEqual(level)
  })

  it.each([
    ['scaled from zero, if it has watched all the time', 0, 'whole'],
    ['down, if it began to watch later', 1, 'harmed'],
  ])('lets a worker take a workload with only a Pending pod for %s', (_, watchedSinceMs, verdict) => {
    const past = pastOf(WEB, memoryOf(EMPTY, [], [], {}), { mostReady: 0, watchedSinceMs })

    expect(judged([PENDING], { wanted: 1, past }).verdict).toBe(verdict)
  })

  it('keeps a witness after its node has changed, until the workload is whole', () => {
    const learned = afterLook(EMPTY, [judged([fails('old-1', V2)])])
    const past = pastIn(learned)

    expect(judged([{}, fails('new-1', V2)], { past }).verdict).toBe('tolerated')
    expect(afterLook(learned, [judged([], { past })])).toEqual(EMPTY)
  })

  it('takes in only damage on unchanged nodes after a rest, and all damage with an acceptance', () => {
    const now = [judged([fails('new-1'), fails('old-1', V2)])]

    expect([afterRest, afterAcceptance].map((after) => after(EMPTY, now).broken[KEY]?.[0])).toEqual([3, 2])
  })

  it.each([
    [23, null, false],
    [25, null, true],
    [
      25,
      { id: '1', type: '', message: '', at: AT, of: 'reboot' as const, nodes: [], soakSeconds: null, gates: [] },
      false,
    ],
  ])('has rested %i hours after the last machine, whatever retries did since (%#)', (hours, failure, rested) => {
    const nowMs = hours * 3_600_000

    expect(hasRested([{ ...CHANGE, failure, touchedAt: AT, workedAt: new Date(nowMs).toISOString() }], nowMs)).toBe(
      rested,
    )
  })

  it('stays small with 8,000 broken workloads, and none of them costs a request', () => {
    const one = judged([fails('old-1')])
    const all = Array.from({ length: 8_000 }, (_, at) => ({ ...one, id: `Deployment team-${at}/checkout` }))

    const baseline = withFirstLook(EMPTY, all, [])

    expect(JSON.stringify(baseline).length).toBeLessThan(100_000)
    expect(all.filter(({ id, pods }) => needsJudgement(pods, pastIn(baseline, id), AROUND, 'anyLack'))).toEqual([])
  })
})
