import { nextFitting, noWindow, usualSeconds } from '../admission/window.ts'
import { type Finding, failingAt, note, warning } from '../findings/finding.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { GateReading, SteeringState } from '../model/steering-state.ts'
import { type PoolWork, type StageWork, stagesLeft } from './estimate.ts'
import { stagesOf } from './stages.ts'

type InPlan = (policy: SteeringPolicy, state: SteeringState, works: readonly PoolWork[], nowMs: number) => Finding[]

/** Says how the canary of each pool gets pods. */
export const canaryNotes: InPlan = (policy, state, works) =>
  works
    .filter(({ pool, hasDonors }) => hasDonors && stagesOf(policy, pool).length > 0)
    .flatMap((work) => ofCanary(work.pool, stagesLeft(policy, state, work)))

export const windowRefusals: InPlan = (policy, state, works, nowMs) =>
  works.flatMap((work) => {
    if (state.calendar === null || stagesLeft(policy, state, work).every(({ stage }) => stage.ignoresWindows)) return []
    const seconds = usualSeconds(policy, state, work.pool)
    return nextFitting(state.calendar.spans, seconds, nowMs) ? [] : noWindow(work.pool, seconds)
  })

/** Only the first soak can find the changed nodes empty. Later, they have the pods of the nodes after them. */
function ofCanary(pool: string, stages: readonly StageWork[]): Finding[] {
  const first = stages.find(({ stage }) => stage.soakSeconds > 0)
  if (first === undefined || first === stages.at(-1)) return []
  const soak = `the soak of stage ${first.index + 1}`
  return first.stage.movesNoPods
    ? [
        note(
          'canaryWithoutDonor',
          pool,
          `pool ${pool}: the changed nodes get only new pods during ${soak}, because movePods is false`,
        ),
      ]
    : [
        note(
          'canaryWithDonor',
          pool,
          `pool ${pool}: if the changed nodes are empty before ${soak}, noderoll drains the next node onto them, and leaves that node unchanged`,
          'To turn this off, set movePods to false (risk: the soak can pass without testing a pod)',
        ),
      ]
}

export function gateFinding({ name, verdict, why }: GateReading): Finding {
  if (verdict === 'pass') return note('gatePasses', name, why)
  return failingAt('gate', warning('gateClosed', name, `${why}. No node begins until this gate passes`))
}
