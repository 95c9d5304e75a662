import { sayMoment } from '../model/hold.ts'
import type { Approval, SteeringState } from '../model/steering-state.ts'
import { currentStage, lastApprovalOf, positionIn, sayStage, stagesOf, withPosition } from '../steering/stages.ts'
import { MOST_NAMES } from '../text/lists.ts'
import { type AdmissionRule, type SteeringFacts, YES } from './rule.ts'

const LONGEST_NAME = 200

export const untilApproved: AdmissionRule<SteeringFacts> = ({ state, nowMs }) => {
  if (state.question === null) return YES
  const { pool, untilMs } = state.question
  const stage = sayStage(state, pool)
  return untilMs !== null && nowMs >= untilMs
    ? { kind: 'stop', by: 'approval', why: `${stage} was not approved by ${sayMoment(untilMs)} (approvalTimeout)` }
    : { kind: 'hold', by: 'approval', why: `${stage} waits for an approval`, untilMs }
}

/** Asks for the approval that the next node needs. The id of the stage names the rollout, so it fits no later one. */
export function withQuestion({ policy, state, pool, nowMs }: SteeringFacts, firstRunId: string): SteeringState {
  if (pool === null || state.soak !== null || state.question !== null) return state
  const { index, isApproved } = positionIn(state, pool)
  const { approval } = currentStage(policy, state, pool)
  if (approval === null || isApproved) return state
  // Operators paste the id into a shell.
  const name = pool.replace(/^-|[^a-z0-9.-]/gi, (letter) => `_${letter.charCodeAt(0)}_`)
  const untilMs = approval.timeoutSeconds === null ? null : nowMs + approval.timeoutSeconds * 1000
  return { ...state, question: { pool, stage: `${name}/${index + 1}/${firstRunId.slice(-8)}`, untilMs } }
}

/**
 * A small pool can end before a stage with an approval. The next pool then waits for that approval. Returns the
 * finished pool, and the state with that stage as its current one.
 */
export function unreachedApproval(
  { policy, state, pool: next }: SteeringFacts,
  isFinished: (pool: string) => boolean,
): { readonly pool: string; readonly state: SteeringState } | null {
  if (next === null || state.soak !== null || state.question !== null) return null
  for (const [pool, position] of Object.entries(state.pools)) {
    const index = lastApprovalOf(stagesOf(policy, pool), position)
    const hasChangedNodes = position.index > 0 || position.done > 0
    if (index !== null && pool !== next && hasChangedNodes && isFinished(pool))
      return { pool, state: withPosition(state, pool, { index, done: 0, soaked: 0, isApproved: false }) }
  }
  return null
}

/** Returns why noderoll refuses this approval, or null. A repeated approval is accepted, and changes nothing. */
export function whyNotApprovable(state: SteeringState, request: unknown, nowMs: number): string | null {
  const { stage, by }: { readonly stage?: unknown; readonly by?: unknown } = Object(request)
  const { question, approvals } = state
  if (approvals.some((one) => one.stage === stage)) return null
  if (question === null) return 'no stage waits for an approval now; see what the rollout does with noderoll progress'
  const example = `{"stage": "${question.stage}", "by": "NAME"}`
  if (typeof stage !== 'string' || typeof by !== 'string' || by.trim() === '' || by.length > LONGEST_NAME)
    return `an approval needs the stage and a name of at most ${LONGEST_NAME} characters; send ${example}`
  if (stage !== question.stage)
    return `the approval is for another stage or another rollout; this rollout waits for the approval of ${question.stage}`
  const isLate = question.untilMs !== null && nowMs >= question.untilMs
  return isLate ? 'the time for this approval is over; start the rollout again' : null
}

export function withApproval(state: SteeringState, approval: Approval): SteeringState {
  if (state.question?.stage !== approval.stage) return state
  const approvals = [...state.approvals, approval].slice(-MOST_NAMES)
  return { ...withPosition(state, state.question.pool, { isApproved: true }), question: null, approvals }
}
