import { describe, expect, it } from 'vitest'
import { withTodaysBaselines } from '../../../../src/core/change/migration.ts'
import { MOST_RUNNING } from '../../../../src/core/model/baseline.ts'
import { type Change, newChange } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import { EMPTY_RECORD } from '../../../../src/core/model/record.ts'
import {
  afterAcceptance,
  afterLook,
  afterRest,
  emptyBaseline,
  hasRested,
  withFirstLook,
  withNewcomers,
} from '../../../../src/core/workloads/baseline.ts'
import { pastsIn } from '../../../../src/core/workloads/past.ts'
import { memoryOf, needsJudgement } from '../../../../src/core/workloads/scope.ts'
import { aWorker } from '../../../support/builders.ts'
import { podOf } from '../drain/full-nodes.ts'
import {
  AROUND,
  DB,
  EVICTED,
  fails,
  judged,
  LOOPS,
  on,
  PENDING,
  type Pod,
  RESTARTED,
  type Situation,
  starts,
  V2,
  WEB,
} from './situations.ts'

const AT = new Date(0).toISOString()
const EMPTY = emptyBaseline(AT, 4)
const CHANGE = newChange('worker', 'reboot', AT)
const KEY = keyOf(WEB)
const BROKEN = { ...EMPTY, broken: { [KEY]: [3, 4] as const } }
const HANGS_IN_DELETION: Pod = { terminating: true, overdueSeconds: 900 }
const FAILURE = {
  id: '1',
  type: '',
  message: '',
  at: AT,
  of: 'reboot' as const,
  nodes: [],
  soakSeconds: null,
  gates: [],
}
const pastIn = (baseline: typeof EMPTY, id = WEB) => pastsIn(memoryOf(baseline, [], [], {}))(id)
const look = (baseline: typeof EMPTY, pods: Pod[], situation: Situation = {}) =>
  afterLook(baseline, [judged(pods, { ...situation, past: pastIn(baseline) })], new Map())

it.each<[string, Pod[], Record<string, number>, number | undefined]>([
  ['it runs', [{}, {}, fails('w-1')], {}, 2],
  ['it has woken from zero', [{}], { [KEY]: 0 }, 1],
  ['it is Ready between two crashes', [{ ...LOOPS, ready: true }], {}, undefined],
  ['the baseline knows more of its pods', [{}], { [KEY]: 4 }, 4],
])('what a drain notes of a workload if %s', (_, pods, running, noted) => {
  const own = pods.map((pod) => podOf('web', 'w-1', 1, pod))

  expect(withNewcomers({ ...EMPTY, running }, own).running?.[KEY]).toBe(noted)
})

function ofOlderRelease(keys: readonly string[]): typeof EMPTY {
  const stored = { ...EMPTY, excuses: { [KEY]: keys } }
  const nodes = ['old-1', 'old-2', 'new-1', 'new-2'].map((name) => ({ name }))
  return withTodaysBaselines({ ...EMPTY_RECORD, baselines: [stored] }, nodes).baselines?.[0] ?? EMPTY
}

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
    ['a pod that does not exist, beside running ones', [], { ready: 3 }, 3],
    ['a pod that does not exist, beside one that hangs in its deletion', [HANGS_IN_DELETION], {}, 3],
    ['no pod that follows a starting one', [starts('old-1')], { ready: 2 }, undefined],
  ])('stores %s', (_, pods, situation, ready) => {
    expect(withFirstLook(EMPTY, [judged(pods, situation)], []).broken[KEY]?.[0]).toBe(ready)
  })

  it.each([
    ['its note from before the damage', EVICTED.evicted, undefined],
    ['its excuse', { ...EVICTED.evicted, ready: 3 }, [3, 4]],
  ])('takes from the change of an older version %s', (_, note, level) => {
    const now = judged([fails('new-1'), fails('new-2')])

    expect(withFirstLook(EMPTY, [now], [{ ...CHANGE, workloads: [note] }]).broken[KEY]).toEqual(level)
  })

  it.each<[string, Partial<Change>, string]>([
    ['has evicted it', { workloads: [EVICTED.evicted] }, 'harmed'],
    ['has failed its soak with it', { failure: { ...FAILURE, underPods: [WEB] } }, 'harmed'],
    ['has failed its soak with another workload', { failure: { ...FAILURE, underPods: [DB] } }, 'whole'],
    ['has not disturbed it', {}, 'whole'],
  ])('judges a workload that is down if the change of an older version %s', (_, change, verdict) => {
    const pods = Array<Pod>(4).fill(fails('new-1', { unreadySeconds: 900 }))

    const baseline = withFirstLook({ ...EMPTY, running: {} }, [judged(pods)], [{ ...CHANGE, ...change }])

    expect(judged(pods, { past: pastIn(baseline) }).verdict).toBe(verdict)
    expect(pastIn(baseline).had).toBe(verdict === 'harmed' ? 4 : null)
  })

  it.each<[string, Pod[], number | undefined]>([
    ['forgets damage that has healed', [{ readySeconds: 31 }], undefined],
    ['keeps it while a successor may still crash', [{ readySeconds: 60, ageSeconds: 70 }], 3],
    ['keeps it while a pod on a changed node may still crash', [on('new-1', { readySeconds: 600 })], 3],
    ['forgets it once that pod has outlasted the time limit', [on('new-1', { readySeconds: 601 })], undefined],
    ['never follows a loss', [fails('old-1'), fails('old-1')], 3],
  ])('%s', (_, pods, ready) => {
    expect(look(BROKEN, pods).broken[KEY]?.[0]).toBe(ready)
  })

  it('keeps old damage while its workload is scaled to zero', () => {
    expect(look(BROKEN, [], { wanted: 0 }).broken).toEqual(BROKEN.broken)
  })

  it('learns nothing from a workload whose nodes are being repaired', () => {
    const repaired = judged([fails('new-1')], { past: { hasBaseline: false, before: 'asItIs' } })

    expect(afterLook(EMPTY, [repaired], new Map())).toEqual(EMPTY)
  })

  it.each<[string, number | undefined, Pod[], number, number | undefined]>([
    ['a new pod that has run for the proof time', undefined, [{ ageSeconds: 40, readySeconds: 31 }], 1, 1],
    ['a new pod that is Ready for a moment', undefined, [{ ageSeconds: 40, readySeconds: 30 }], 1, undefined],
    ['a new pod that has crashed', undefined, [{ ...RESTARTED, ageSeconds: 40 }], 1, undefined],
    ['a pod that was starting at the baseline', undefined, [{ readySeconds: 1 }], 1, 1],
    ['a pod that was Ready unseen', undefined, [fails('old-1', { wasReady: true })], 1, 1],
    ['a loss', 4, [fails('old-1'), PENDING], 4, 4],
    ['a scaling down', 4, [], 2, 2],
    ['a scaling to zero', 4, [], 0, 0],
  ])('remembers how many pods have run after %s', (_, had, pods, wanted, expected) => {
    const baseline = { ...EMPTY, running: had === undefined ? {} : { [KEY]: had } }

    expect(look(baseline, pods, { wanted }).running?.[KEY]).toBe(expected)
  })

  it.each([
    ['has never run, if the list is complete', 0, 0, null],
    ['has run, if the list is full', MOST_RUNNING, 0, 1],
    ['has never run, if it is younger than a full list', MOST_RUNNING, 1, null],
  ])('says that an unlisted workload %s', (_, length, createdAtMs, had) => {
    const running = Object.fromEntries(Array.from({ length }, (_, at) => [`key-${at}`, 1]))

    expect(pastsIn(memoryOf({ ...EMPTY, running }, [], [], {}))(WEB, createdAtMs).had).toBe(had)
  })

  it.each<[string, Pod[], number | undefined]>([
    ['a lasting failure on an unchanged node', [fails('old-1')], 1],
    ['no hiccup', [fails('old-1', { unreadySeconds: 29 })], undefined],
    ['no part of an outage', [fails('old-1'), fails('old-1')], undefined],
    ['no failure on a changed node', [fails('new-1', V2)], undefined],
  ])('notes %s', (_, pods, count) => {
    expect(look(EMPTY, pods).failedFirst?.[KEY]?.length).toBe(count)
  })

  it('keeps the note of an earlier failure while another pod is blamed', () => {
    const noted = look(EMPTY, [fails('old-1')])

    expect(look(noted, [fails('old-1'), fails('new-1')]).failedFirst).toEqual({ [KEY]: [keyOf('old-1')] })
  })

  it.each([
    ['the surge pod of a version that runs nowhere', V2, { [KEY]: [keyOf('old-1')] }],
    ['no surge pod of another version', { labels: { 'pod-template-hash': 'v3' } }, undefined],
  ])('notes %s, if the missing pod fails on a changed node', (_, version, noted) => {
    const pods = [fails('old-1', { ...version, unreadySeconds: 450 }), fails('new-1', V2)]

    expect(look(EMPTY, pods, { ready: 3 }).failedFirst).toEqual(noted)
  })

  it('takes no old damage for a surge pod while no pod is Ready', () => {
    const pods = [fails('old-1', { unreadySeconds: 8_000 }), fails('old-2', { unreadySeconds: 5 }), starts('new-1')]

    expect(look({ ...EMPTY, broken: { [KEY]: [2, 3] } }, pods, { wanted: 3 }).failedFirst).toBeUndefined()
  })

  it.each([
    ['takes no pod for a node', ['web-0', 'old-1', 'web-1', 'web-2'], 'harmed'],
    ['finds a node after a template', ['web-0', 'old-1', 'v2', 'web-1', 'new-1'], 'tolerated'],
  ])('%s in the excuses of version 0.6.0', (_, keys, verdict) => {
    const past = pastIn(ofOlderRelease(keys))

    expect(judged([fails('old-1'), fails('new-1')], { wanted: 8, past }).verdict).toBe(verdict)
  })

  it('excuses only one pod for each that version 0.6.0 has noted', () => {
    const past = pastIn(ofOlderRelease(['web-0', 'new-1']))

    expect(judged([fails('new-1'), fails('new-2')], { wanted: 8, past }).verdict).toBe('harmed')
  })

  it.each([
    [
      'this version',
      () => look(EMPTY, [fails('new-1')], { around: { changed: new Map(), unchanged: new Set(['new-1']) } }),
    ],
    ['version 0.6.0', () => ofOlderRelease(['web-0', 'new-1'])],
  ])('keeps a failure that %s has seen before the change of its node, until it heals', (_, store) => {
    const stored = store()
    const later = look(stored, [fails('new-1')])

    expect([stored, later].map((one) => judged([fails('new-1')], { past: pastIn(one) }).verdict)).toEqual([
      'tolerated',
      'tolerated',
    ])
    expect(look(later, [])).toEqual(EMPTY)
  })

  it.each<[string, Pod[], number[]]>([
    ['fail', [fails('new-1'), fails('new-2')], [3, 4]],
    ['are starting', [starts('new-1'), starts('new-2')], [3, 4]],
    ['partly run', [fails('new-1')], [4, 5]],
  ])('does not let old damage grow with further pods that %s', (_, pods, level) => {
    expect(look(BROKEN, [fails('old-1'), ...pods], { wanted: 6 }).broken[KEY]).toEqual(level)
  })

  it('still blames a further pod on a changed node after a rest, although it is older than the new baseline', () => {
    const pods = [fails('new-1', { unreadySeconds: 900 })]
    const rested = afterRest({ ...EMPTY, running: { [KEY]: 3 } }, [judged(pods)])

    expect(judged(pods, { past: pastIn(rested) }).verdict).toBe('harmed')
  })

  it.each<[string, Pod[], Situation, number | undefined]>([
    ['starts on a changed node', [starts('new-1')], { past: { had: 3 } }, 4],
    ['starts on an unchanged node', [starts('old-1')], { past: { had: 3 } }, undefined],
    ['starts on a changed node, but has never run', [starts('new-1')], { wanted: 1, past: { had: null } }, undefined],
  ])('after a rest, how many pods it demands from a workload that %s', (_, pods, situation, demanded) => {
    expect(afterRest({ ...EMPTY, running: {} }, [judged(pods, situation)]).running?.[KEY]).toBe(demanded)
  })

  it('accepts a pod that is Ready after its first crash as broken', () => {
    expect(afterAcceptance(EMPTY, [judged([on('new-1', RESTARTED)])]).broken[KEY]).toEqual([3, 4])
  })

  it.each([
    ['compares an evicted workload with its state before', [EVICTED.evicted], 'harmed'],
    ['ignores the damage of each other workload', [], 'whole'],
  ])('is missing during a repair, which %s', (_, open, verdict) => {
    const past = pastsIn(memoryOf(null, [], open, {}))(WEB)

    expect(judged([fails('old-1', { ageSeconds: 500 })], { past }).verdict).toBe(verdict)
  })

  it('takes in only damage on unchanged nodes after a rest, and all damage with an acceptance', () => {
    const now = [judged([fails('new-1'), fails('old-1', V2)])]

    expect([afterRest, afterAcceptance].map((after) => after(EMPTY, now).broken[KEY]?.[0])).toEqual([3, 2])
  })

  it.each([
    [23, null, false],
    [25, null, true],
    [25, FAILURE, false],
  ])('has rested %i hours after the last machine, whatever retries did since (%#)', (hours, failure, rested) => {
    const nowMs = hours * 3_600_000

    expect(hasRested([{ ...CHANGE, failure, touchedAt: AT, workedAt: new Date(nowMs).toISOString() }], [], nowMs)).toBe(
      rested,
    )
  })

  it.each<[string, Partial<Change>, boolean]>([
    ['no check has seen it', {}, false],
    ['a pod has run there', { hasRunPod: true }, true],
    ['a trial has ended', { provenAt: AT }, true],
  ])('has rested or not with a machine that changed a week ago, if %s', (_, fields, rested) => {
    const worker = aWorker('w-1')
    const change = { ...CHANGE, touched: [keyOf(worker.machine.id)], ...fields }

    expect(hasRested([change], [worker], 7 * 24 * 3_600_000)).toBe(rested)
  })

  it('stays small with 8,000 broken workloads, and none of them costs a request', () => {
    const one = judged([fails('old-1')])
    const all = Array.from({ length: 8_000 }, (_, at) => ({ ...one, id: `Deployment team-${at}/checkout` }))

    const baseline = withFirstLook(EMPTY, all, [])

    expect(JSON.stringify(baseline).length).toBeLessThan(100_000)
    const pastOf = pastsIn(memoryOf(baseline, [], [], {}))
    expect(all.filter(({ id, pods }) => needsJudgement(pods, pastOf(id), AROUND, 'anyLack'))).toEqual([])
  })
})
