import { type Hold, sayMoment } from '../model/hold.js'
import type { Progress } from '../model/progress.js'

const WAYS_ON: Readonly<Partial<Record<Hold['kind'], string>>> = { pause: 'continue', approval: 'approve' }

/** Some reasons are sentences that already say who waits. */
export function sayWait(why: string, subject?: string): string {
  const start = subject === undefined ? '' : `${subject} `
  if (!/\bwaits? /.test(why)) return `${start}waits for: ${why}`
  return subject === undefined || why.startsWith(start) ? why : `${subject}: ${why}`
}

/** Says what the whole rollout waits for. `command` ends a hold, and needs a line of its own. */
export function sayWaits({ hold, waitsFor }: Pick<Progress, 'hold' | 'waitsFor'>): {
  readonly lines: string[]
  readonly command: string | null
} {
  if (!hold) return { lines: waitsFor.map((why) => sayWait(why)), command: null }
  const { kind, reason, until, command, warning, details = [] } = hold
  const lines = [
    // The first entry repeats the hold.
    ...waitsFor.slice(1).map((why) => sayWait(why)),
    ...(warning === undefined ? [] : [warning]),
    until === null ? reason : `${reason} until ${sayMoment(Date.parse(until))}`,
    ...details,
    ...(command === null ? [] : [`To ${WAYS_ON[kind] ?? 'end the rollout'}, run:`]),
  ]
  return { lines, command }
}
