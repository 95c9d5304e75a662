import { sayMoment } from '../admission/hold.js'
import { nextFitting, sayNoWindow, usualSeconds } from '../admission/window.js'
import { counted } from '../progress.js'
import { sayTimeSpan } from '../time/time-span.js'
import { type PoolWork, type StageWork, stagesLeft } from './estimate.js'
import type { SteeringPolicy } from './policy.js'
import { stagesOf } from './stages.js'
import type { SteeringState } from './state.js'

type InPlan = (policy: SteeringPolicy, state: SteeringState, works: readonly PoolWork[], nowMs: number) => string[]

/** Describes the stages of each pool, and the next window. */
export const steeringNotes: InPlan = (policy, state, works, nowMs) => {
  const staged = works.filter(({ pool }) => stagesOf(policy, pool).length > 0)
  const notes = staged.map((work) => `pool ${work.pool}: ${stagesLeft(policy, state, work).map(sayWork).join('; ')}`)
  const next = nextFitting(state.calendar?.spans ?? [], 0, nowMs)
  return next
    ? [...notes, `the first maintenance window is from ${sayMoment(next[0])} to ${sayMoment(next[1])}`]
    : notes
}

export const windowRefusals: InPlan = (policy, state, works, nowMs) =>
  works.flatMap((work) => {
    if (state.calendar === null || stagesLeft(policy, state, work).every(({ stage }) => stage.ignoresWindows)) return []
    const seconds = usualSeconds(policy, state, work.pool)
    return nextFitting(state.calendar.spans, seconds, nowMs) ? [] : sayNoWindow(work.pool, seconds)
  })

function sayWork({ index, stage: { approval, soakSeconds }, nodes }: StageWork): string {
  const soak = sayTimeSpan(soakSeconds)
  const before = approval === null ? '' : ' after an approval'
  return `stage ${index + 1} changes ${counted(nodes, 'node')}${before}${soakSeconds === 0 ? '' : `, then soaks for ${soak}`}`
}
