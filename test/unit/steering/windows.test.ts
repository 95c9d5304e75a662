import { expect, it } from 'vitest'
import { calendarOf } from '../../../src/activities/steering/calendar.ts'
import type { Intent } from '../../../src/core/admission/rule.ts'
import { outsideWindows, usualSeconds } from '../../../src/core/admission/window.ts'
import { START_POSITION } from '../../../src/core/model/batch.ts'
import { START_STATE } from '../../../src/core/model/steering-state.ts'
import { estimateEndMs } from '../../../src/core/steering/estimate.ts'
import { expectedSteeredEnd } from '../../../src/core/steering/expected-end.ts'
import { policyOf } from '../../support/steering/policy.ts'

const NIGHT = { days: ['Sat'], start: '22:00', duration: '6h', timeZone: 'Europe/Berlin' }
const EARLY = { days: ['Sun'], start: '2:30', duration: '1h' }
/** All times are UTC in 2027. Berlin changes its clocks on 28 March and 31 October. */
const at = (time: string): number => Date.parse(`2027-${time.replace(' ', 'T')}Z`)
const say = (ms: number): string => new Date(ms).toISOString().slice(5, 16).replace('T', ' ')

it.each<[string, object[], string, string]>([
  ['does not open early on its day', [{}], '03-20 01:00', '03-20 21:00 to 03-21 03:00'],
  ['stays open after midnight', [{}], '03-21 01:00', '03-20 21:00 to 03-21 03:00'],
  ['keeps its duration when the clocks change', [{}], '03-27 00:00', '03-27 21:00 to 03-28 03:00'],
  ['keeps its local start in summer', [{}], '03-29 00:00', '04-03 20:00 to 04-04 02:00'],
  ['opens although its start is skipped', [EARLY], '03-27 00:00', '03-28 01:30 to 03-28 02:30'],
  ['opens once although its start is repeated', [EARLY], '10-30 00:00', '10-31 00:30 to 10-31 01:30'],
  ['uses the local weekday', [{ ...EARLY, timeZone: 'Asia/Kolkata' }], '03-19 00:00', '03-20 21:00 to 03-20 22:00'],
  ['skips an excluded date', [{ except: ['2027-03-20'] }], '03-19 00:00', '03-27 21:00 to 03-28 03:00'],
  ['closes when an excluded date begins', [{ except: ['2027-03-21'] }], '03-19 00:00', '03-20 21:00 to 03-20 23:00'],
  ['skips a range', [{ except: ['2027-03-01..2027-03-27'] }], '03-19 00:00', '04-03 20:00 to 04-04 02:00'],
  ['joins the next window', [{}, { ...EARLY, start: '04:00' }], '03-19 00:00', '03-20 21:00 to 03-21 04:00'],
  ['takes days across the weekend', [{ days: ['friday-Mon'] }], '03-22 12:00', '03-22 21:00 to 03-23 03:00'],
])('a window %s', (_, changes, now, first) => {
  const { windows } = policyOf({ windows: changes.map((change) => ({ ...NIGHT, ...change })) })

  expect(calendarOf(windows, at(now)).spans[0]?.map(say).join(' to ')).toBe(first)
})

const calendar = calendarOf(policyOf({ windows: [NIGHT] }).windows, at('03-19 00:00'))
const state = { ...START_STATE, calendar, recordedSeconds: { worker: 3600 } }

it.each<[string, string, Intent, object, object]>([
  ['before the window', '03-20 20:59', 'takeSlot', {}, { kind: 'hold', untilMs: at('03-20 21:00') }],
  ['at its start', '03-20 21:00', 'takeSlot', {}, { kind: 'yes' }],
  ['that just fits', '03-21 02:00', 'takeSlot', {}, { kind: 'yes' }],
  ['that no longer fits', '03-21 02:01', 'takeSlot', {}, { kind: 'hold', untilMs: at('03-27 21:00') }],
  ['after a short preflight', '03-21 02:01', 'cordon', {}, { kind: 'yes' }],
  ['whose preflight outlasted the window', '03-21 03:00', 'cordon', {}, { kind: 'hold' }],
  ['that never fits', '03-20 12:00', 'takeSlot', { nodeDuration: '6h' }, { kind: 'stop', by: 'window' }],
  ['of a stage for any time', '03-20 12:00', 'takeSlot', { stages: [{ ignoreWindows: true }] }, { kind: 'yes' }],
])('the windows decide about a node %s', (_, now, intent, fields, answer) => {
  const policy = policyOf({ windows: [NIGHT], ...fields })

  expect(outsideWindows({ policy, state, pool: 'worker', nowMs: at(now) }, intent)).toMatchObject(answer)
})

it('one slow node does not change the usual duration', () => {
  expect(usualSeconds(policyOf({}), { ...state, measuredSeconds: { worker: [90, 40_000, 100] } }, 'worker')).toBe(100)
})

it.each<[string, object[], number, string | null]>([
  ['one window', [], 12, '03-21 03:00'],
  ['three windows', [], 25, '04-03 21:00'],
  ['soaks', [{ nodes: 1, soak: '2h' }, { soak: '1d' }], 3, '03-22 01:00'],
  ['a canary before the window', [{ nodes: '10%', soak: '2h', ignoreWindows: true }], 3, '03-20 22:00'],
  ['more windows than the calendar has', [], 5000, null],
])('estimates the end of a rollout with %s', (_, stages, nodes, end) => {
  const works = [{ pool: 'worker', machines: nodes, nodes, atOnce: 2 }]

  const endMs = estimateEndMs(policyOf({ windows: [NIGHT], stages }), state, works, at('03-19 00:00'))

  expect(endMs && say(endMs)).toBe(end)
})

it('the expected end leaves out the nodes that the rollout does not select', () => {
  const counts = [{ pool: 'worker', type: 'worker', machines: 9, outOfDate: 9, unselected: 7, unavailable: 0 }] as const
  const plan = { order: [{ pool: 'worker', atOnce: 1 }] }
  const running = {
    plan,
    view: { counts, skipped: [], notes: [], quarantined: [] },
    position: START_POSITION,
    hold: null,
    steering: state,
  }

  expect(expectedSteeredEnd(policyOf({ windows: [NIGHT] }), running, at('03-20 21:00'))).toBe(
    '2027-03-20T23:00:00.000Z',
  )
})
