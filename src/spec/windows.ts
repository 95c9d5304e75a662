import { z } from 'zod'
import type { Window } from '../core/model/steering-policy.ts'
import { waitTime } from './stages.ts'

const DAY_NAMES = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday']

/** Converts a text with `parse`, which returns null if the text is not valid. */
function written<T>(parse: (text: string) => T | null, expected: string): z.ZodType<T, string> {
  return z.string(`must be ${expected}`).transform((text, context) => {
    const value = parse(text.trim())
    if (value === null)
      context.addIssue({ code: 'custom', message: `must be ${expected}, not ${JSON.stringify(text)}` })
    return value ?? z.NEVER
  })
}

/** A range can include the end of the week, as in `Fri-Mon`. */
function daysIn(text: string): number[] | null {
  const indexOf = (name: string): number => (name.length < 2 ? -1 : DAY_NAMES.findIndex((day) => day.startsWith(name)))
  const [first = -1, last = first, ...more] = text
    .toLowerCase()
    .split(/\s*(?:-|\.\.)\s*/)
    .map(indexOf)
  if (first < 0 || last < 0 || more.length > 0) return null
  return Array.from({ length: ((last - first + 7) % 7) + 1 }, (_, offset) => ((first + offset) % 7) + 1)
}

function timeIn(text: string): string | null {
  return /^((?:[01]?\d|2[0-3]):[0-5]\d)(?::00)?$/.exec(text)?.[1]?.padStart(5, '0') ?? null
}

/** Refuses abbreviations: `EST` has no daylight saving time, and `BST` means Bangladesh. */
function zoneIn(timeZone: string): string | null {
  if (!/^UTC$|\//i.test(timeZone)) return null
  try {
    return new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions().timeZone
  } catch {
    return null
  }
}

function datesIn(text: string): Window['except'][number] | null {
  const [first = '', last = first, ...more] = text.split(/\s*\.\.\s*/)
  const areDates = [first, last].every((date) => z.iso.date().safeParse(date).success)
  return areDates && more.length === 0 && first <= last ? { first, last } : null
}

const window = z
  .strictObject({
    days: z
      .array(written(daysIn, 'a day such as Sat, or a range such as Mon-Fri'))
      .min(1)
      .prefault(['Mon-Sun'])
      .describe('days on which the window opens, such as Sat or Mon-Fri'),
    start: written(timeIn, 'a time from "00:00" to "23:59"').describe('local time at which it opens, such as "22:00"'),
    duration: waitTime(120, 7).describe('how long it stays open. It can end on a later day'),
    timeZone: written(zoneIn, 'an IANA time zone such as Europe/Berlin, or UTC').describe(
      'IANA time zone, such as Europe/Berlin',
    ),
    except: z
      .array(written(datesIn, 'a date such as 2027-12-24, or a range such as 2027-12-24..2028-01-02'))
      .default([])
      .describe('local dates on which this window is closed, such as 2027-12-24 or 2027-12-24..2028-01-02'),
  })
  .transform(({ days, duration, ...others }): Window => ({ ...others, days: days.flat(), seconds: duration }))

export const windows = z.array(window).min(1).max(20, 'must have at most 20 windows')
