import { type Effect, type EffectCode, entryOf } from '../findings/effects.ts'
import type { CheckCode, Found } from './report.ts'

type Shared = Effect<EffectCode & CheckCode>

/** The two columns are one rule with two settings. */
export function inBoth(plain: readonly Shared[], noderoll: readonly Shared[] = plain): Found[] {
  const remaining = new Set(noderoll.map(({ subject }) => subject))
  return plain.map(({ does, summary: _, remedy, ...one }) => {
    const answer = entryOf(one)?.is === 'maybe' ? 'maybe' : 'yes'
    const words = { reason: `it ${does}`, remedy: remedy ?? '' }
    return { ...one, ...words, plain: answer, noderoll: remaining.has(one.subject) ? answer : 'no' }
  })
}
