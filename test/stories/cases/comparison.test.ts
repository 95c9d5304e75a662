import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import { firstDifference, type Outcome, outcomeOf, setbacks } from '../comparison.ts'
import { storyOf } from '../draw.ts'
import { upTo } from '../in-threads.ts'
import { worseSteps } from '../year/compare-years.ts'
import type { After, Year } from '../year/step.ts'

const [STOP, DONE] = [
  { type: 'VerifyFailed', why: 'w-1 is broken' },
  { type: 'done', why: '' },
]
const USUAL: Outcome = { ...outcomeOf([], []), machines: 1, ends: [STOP, DONE] }

it.each<[Partial<Outcome>, string]>([
  [{ figures: ['apps_down'] }, 'apps_down'],
  [{ goodStops: 1 }, 'a further stop of a good change'],
  [{ ends: [STOP, STOP] }, 'a later rollout stops: w-1 is broken'],
  [{ machines: 2 }, 'the bad change reaches 2 machines instead of 1'],
  [{ downSeconds: 121 }, 'an app is down for 121 s instead of 0 s'],
])('finds that a story with %j is worse', (more, line) => {
  const bad = { ...USUAL, ...more }

  expect([setbacks(USUAL, bad), setbacks(bad, USUAL), setbacks(bad, bad)]).toEqual([[line], [], []])
})

it.each([
  [['a', 'b'], ['a', 'b'], undefined],
  [['a', '  1 b'], ['a', '  2 b'], '"2 b" instead of "1 b"'],
  [['a', 'b'], ['a'], '"the end" instead of "b"'],
  [['a'], ['a', 'b'], '"b" instead of "the end"'],
])('finds the first difference of the timelines %j and %j', (old, now, found) => {
  expect(firstDifference(old, now)).toBe(found)
})

describe('a step of a year', () => {
  const year: Year = { sizes: ['small'], steps: [{ do: 'patch' }] }
  const machine = { id: 'w-1', size: 'small', disk: 64, isControl: false, isPatched: true }
  const usual: After = {
    ...{ type: 'done', said: '', machines: { 'w-1': machine }, sizes: 'small', disks: '64' },
    ...{ stopped: [], cordoned: [], used: [], approvals: [1], downSeconds: 0, seconds: 60, timeline: [] },
  }
  const worse = (old: Partial<After>, now: Partial<After>) =>
    worseSteps(year, [usual, { ...usual, ...old }], [usual, { ...usual, ...now }])

  it.each<[Partial<After>, string]>([
    [{ approvals: [] }, 'nodes before each approval: none instead of 1'],
    [{ downSeconds: 130 }, 'an app is down for 130 s instead of 0 s'],
  ])('is worse with %j, although the judge sees no fault', (more, line) => {
    expect(worse({}, more)).toEqual([`step 1 (patch): ${line}`])
  })

  it('may differ from a result that was wrong', () => {
    const wrong = { machines: { 'w-1': { ...machine, isPatched: false } } }

    expect([worse(wrong, {}), worse({}, wrong)]).toEqual([[], [expect.stringContaining('w-1 is not patched')]])
  })
})

it('gives half of the stories the spec from init, some on many nodes or beside a pool that does not change', () => {
  const withInit = upTo(1_000)
    .map((number) => storyOf(1, number))
    .filter(({ init }) => init)

  expect(withInit.length / 1_000).toBeCloseTo(0.5, 1)
  expect(withInit.filter(({ nodes = 0 }) => nodes >= 12).length).toBeGreaterThan(40)
  expect(withInit.filter(({ kept }) => kept).length).toBeGreaterThan(80)
})

it('runs the test pod and starts a new pod first, because init asks for both', async () => {
  const [end] = await play({ init: true, apps: [{ name: 'shop' }] })

  expect(end).toMatchObject({ result: { testPod: { tested: 3 } }, fewest: { shop: 1 } })
})

it('counts the outage of a tied pod that waits for the slow end of another', async () => {
  const played = play({
    apps: [
      { name: 'db', pinnedTo: 'w-1' },
      { name: 'slow', pinnedTo: 'w-1', stop: 200 },
    ],
  })

  await expect(played).rejects.toMatchObject({
    actual: [{ kind: 'needless_outages', what: expect.stringMatching(/^db/) }],
  })
})
