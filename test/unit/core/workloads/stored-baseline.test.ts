import { describe, expect, it } from 'vitest'
import { type Baseline, MOST_RUNNING } from '../../../../src/core/model/baseline.ts'
import { type Change, newChange } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import {
  afterLook,
  baselineOf,
  emptyBaseline,
  hasRested,
  MOST_BROKEN,
  runningOf,
  withBaseline,
  withFirstLook,
} from '../../../../src/core/workloads/baseline.ts'
import { pastsIn } from '../../../../src/core/workloads/past.ts'
import { memoryOf } from '../../../../src/core/workloads/scope.ts'
import { aRecord } from '../../../support/builders.ts'
import { fails, judged } from './situations.ts'

const [MONDAY, TUESDAY, FRIDAY] = ['2026-01-05T00:00:00Z', '2026-01-06T00:00:00Z', '2026-01-09T00:00:00Z']
const changeOf = (pool: string, more: Partial<Change> = {}): Change => ({
  ...newChange(pool, 'reboot', MONDAY),
  ...more,
})
const takenOn = (at: string): Baseline => emptyBaseline(at, 4)

describe('the baselines in the ConfigMap', () => {
  it.each<[string, (string | undefined)[], string | null]>([
    ['a new change has none', [undefined], null],
    ['a retry gets that of its first attempt', [TUESDAY], TUESDAY],
    ['a new pool gets that of the other pool in its rollout', [undefined, TUESDAY], TUESDAY],
    ['a rollout of two open changes gets the older one', [TUESDAY, MONDAY], MONDAY],
  ])('%s', (_, named, at) => {
    const record = aRecord({ baselines: [TUESDAY, MONDAY, FRIDAY].map(takenOn) })
    const changes = named.map((baseline, pool) => changeOf(`pool-${pool}`, { baseline }))

    expect(baselineOf(record, changes)).toEqual(at && takenOn(at))
  })

  it('are missing in the record of an older version', () => {
    expect(baselineOf(aRecord(), [changeOf('a')])).toBeNull()
  })

  it.each<[string, Record<string, string | undefined>, string[], Record<string, string>]>([
    ['the first one', { a: undefined }, [], { a: FRIDAY }],
    ['a new one, instead of one that no change needs', { a: MONDAY }, [MONDAY], { a: FRIDAY }],
    ['a new one, beside that of another pool', { b: MONDAY, a: MONDAY }, [MONDAY], { b: MONDAY, a: FRIDAY }],
    ['what a look has learned, instead of the earlier state', { a: FRIDAY }, [FRIDAY], { a: FRIDAY }],
  ])('keep %s', (_, named, stored, expected) => {
    const changes = Object.entries(named).map(([pool, baseline]) => changeOf(pool, { baseline }))
    const record = aRecord({ changes, ...(stored.length > 0 && { baselines: stored.map(takenOn) }) })

    const after = withBaseline(record, emptyBaseline(FRIDAY, 5), ({ pool }) => pool === 'a')

    expect(Object.fromEntries(after.changes?.map(({ pool, baseline }) => [pool, baseline]) ?? [])).toEqual(expected)
    expect(after.baselines).toEqual(Object.values(expected).map((at) => emptyBaseline(at, at === FRIDAY ? 5 : 4)))
  })

  it.each<[string, Partial<Change>[], boolean]>([
    ['a change has reached no machine since it opened four days ago', [{}], true],
    ['an older version has worked on it today', [{ workedAt: FRIDAY }], false],
    ['one of two changes has reached a machine today', [{ touchedAt: MONDAY }, { touchedAt: FRIDAY }], false],
  ])('whether they are taken again if %s', (_, some, isTaken) => {
    const changes = some.map((one) => changeOf('a', one))

    expect(hasRested(changes, [], Date.parse(FRIDAY) + 3_600_000)).toBe(isTaken)
  })
})

describe('the baseline of a large cluster', () => {
  const tally = (key: string, serving: number) => ({ id: key, key, serving, isTroubled: false })
  const singles = (length: number) => Array.from({ length }, (_, at) => tally(`single-${at}`, 1))
  const copiesOf = <T>(one: T, length: number) =>
    Array.from({ length }, (_, at) => ({ ...one, id: `Deployment a/${at}` }))

  it('counts only workloads that run', () => {
    expect(runningOf([tally('web', 2), tally('preview', 0)])).toEqual({ web: 2 })
  })

  it('keeps the largest workloads if it cannot list all', () => {
    const running = runningOf([...singles(MOST_RUNNING), tally('web', 2)]) ?? {}

    expect([Object.keys(running).length, running.web]).toEqual([MOST_RUNNING, 2])
  })

  it('adds no workload to a full list', () => {
    const full = { ...takenOn(MONDAY), running: runningOf(singles(MOST_RUNNING)) }

    expect(afterLook(full, [], new Map([['newcomer', 1]])).running).toEqual(full.running)
  })

  it('notes the earlier failures of at most 300 workloads', () => {
    const { failedFirst = {} } = afterLook(takenOn(MONDAY), copiesOf(judged([fails('old-1')]), 301), new Map())

    expect(Object.keys(failedFirst)).toHaveLength(300)
  })

  it.each([
    [MOST_BROKEN, 0],
    [MOST_BROKEN + 2, 2],
  ])('with %i broken workloads, compares all but %i', (length, leftOut) => {
    const all = copiesOf(judged([fails('old-1')]), length)

    const baseline = withFirstLook(takenOn(MONDAY), all, [])

    const pastOf = pastsIn(memoryOf(baseline, [], [], {}))
    expect(all.filter(({ id }) => !pastOf(id).hasBaseline)).toHaveLength(leftOut)
    expect(all.filter(({ id }) => baseline.broken[keyOf(id)] === undefined)).toHaveLength(leftOut)
  })
})
