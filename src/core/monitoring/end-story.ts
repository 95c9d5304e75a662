import type { OpenChange } from '../change/view.js'
import { applicationLines } from '../outages/application-lines.js'
import { waysOnOf } from '../remedies/again.js'
import { type Ended, type Stop, stopOf } from '../remedies/stop.js'
import { sayTimeSpan } from '../time/time-span.js'

interface Cancelled extends Ended {
  readonly openChanges?: readonly OpenChange[] | undefined
}

/** A cancel is told like any other stop. */
export function stopOfCancel(ended: Cancelled): Stop {
  return stopOf({ ...ended, remedies: waysOnOf(ended.cluster, ended.openChanges ?? [], ended.change) })
}

/** Says how long a rollout that is done has taken, and what was down. */
export function goodEnd({ applications }: Ended, seconds: number): Stop {
  const now = `${[`It took ${sayTimeSpan(seconds)}`, ...applicationLines(applications)].join('. ')}.`
  return { down: null, now, parts: [], details: [], remedies: applications?.remedies ?? [] }
}
