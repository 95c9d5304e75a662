import { Temporal } from 'temporal-polyfill'
import { CALENDAR_DAYS } from '../../core/admission/window.ts'
import type { Window } from '../../core/model/steering-policy.ts'
import type { Calendar, Span } from '../../core/model/steering-state.ts'

/** A window lasts at most seven days, so one that is open now has opened within this time. */
const DAYS_BACK = 8

/** Only activities convert local times, because the rules of time zones differ between workers. */
export function calendarOf(windows: readonly Window[], nowMs: number): Calendar {
  const all = windows.flatMap((window) => spansOf(window, nowMs)).sort((a, b) => a[0] - b[0])
  const merged: [number, number][] = []
  for (const [opensMs, closesMs] of all) {
    const last = merged.at(-1)
    if (last !== undefined && opensMs <= last[1]) last[1] = Math.max(last[1], closesMs)
    else merged.push([opensMs, closesMs])
  }
  return { spans: merged.filter(([, closesMs]) => closesMs > nowMs), readAtMs: nowMs }
}

/** A start in a skipped hour moves forward by that hour. A start in a repeated hour counts the first time. */
function spansOf({ days, start, seconds, timeZone, except }: Window, nowMs: number): Span[] {
  const today = Temporal.Instant.fromEpochMilliseconds(Math.floor(nowMs)).toZonedDateTimeISO(timeZone).toPlainDate()
  const midnightMs = (date: string, later: number): number =>
    Temporal.PlainDate.from(date).add({ days: later }).toZonedDateTime(timeZone).epochMilliseconds
  const excluded = except.map(({ first, last }): Span => [midnightMs(first, 0), midnightMs(last, 1)])
  const spans: Span[] = []
  for (let offset = -DAYS_BACK; offset <= CALENDAR_DAYS; offset++) {
    const date = today.add({ days: offset })
    if (!days.includes(date.dayOfWeek)) continue
    const opensMs = date.toZonedDateTime({ timeZone, plainTime: start }).epochMilliseconds
    const cuts = excluded.filter(([, endMs]) => endMs > opensMs).map(([beginMs]) => beginMs)
    const closesMs = Math.min(opensMs + seconds * 1000, ...cuts)
    if (closesMs > opensMs) spans.push([opensMs, closesMs])
  }
  return spans
}
