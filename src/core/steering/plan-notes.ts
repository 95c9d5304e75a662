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
  const notes = staged.flatMap((work) => {
    const stages = stagesLeft(policy, state, work)
    const sentences = [stages.map(sayWork).join('; '), ...(work.hasDonors ? sayCanary(stages) : [])]
    return sentences.map((sentence) => `pool ${work.pool}: ${sentence}`)
  })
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

/** Only the first soak can find the changed nodes empty. Later, they have the pods of the nodes after them. */
function sayCanary(stages: readonly StageWork[]): string[] {
  const first = stages.find(({ stage }) => stage.soakSeconds > 0)
  if (first === undefined || first === stages.at(-1)) return []
  const soak = `the soak of stage ${first.index + 1}`
  return first.stage.movesNoPods
    ? [`the changed nodes get only new pods during ${soak}, because movePods is false`]
    : [
        `if the changed nodes are empty before ${soak}, noderoll drains the next node onto them, and leaves that node unchanged. To turn this off, set movePods to false`,
      ]
}

function sayWork({ index, stage: { approval, soakSeconds }, nodes }: StageWork): string {
  const soak = sayTimeSpan(soakSeconds)
  const before = approval === null ? '' : ' after an approval'
  return `stage ${index + 1} changes ${counted(nodes, 'node')}${before}${soakSeconds === 0 ? '' : `, then soaks for ${soak}`}`
}
