import { type Hold, sayMoment } from '../model/hold.ts'
import type { Progress } from '../model/progress.ts'

const WAYS_ON: Readonly<Partial<Record<Hold['kind'], string>>> = { pause: 'continue', approval: 'approve' }

/** Says what the whole rollout waits for. `command` ends a hold, and needs a line of its own. */
export function sayWaits({ hold, waitsFor, change }: Pick<Progress, 'hold' | 'waitsFor' | 'change'>): {
  readonly lines: string[]
  readonly command: string | null
} {
  const waits = waitsFor.map((why) => `waits for: ${why}`)
  if (!hold) return { lines: waits, command: null }
  const { kind, reason, until, command, warning, details = [] } = hold
  const lines = [
    // The first entry repeats the hold.
    ...waits.slice(1),
    ...(warning === undefined ? [] : [warning]),
    until === null ? reason : `${reason} until ${sayMoment(Date.parse(until))}`,
    ...details,
    ...(command === null ? [] : [`To ${WAYS_ON[kind] ?? (change?.drain ? 'cancel' : 'end the rollout')}, run:`]),
  ]
  return { lines, command }
}
