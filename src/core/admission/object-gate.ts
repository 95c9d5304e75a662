import type { ObjectGate } from '../model/gate.ts'
import type { GateReading, SteeringState } from '../model/steering-state.ts'
import { readingOf, settledAtMs, watchOf } from '../steering/object-watch.ts'
import { sayStage } from '../steering/stages.ts'
import { sayReasons } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import { heldByGates } from './gate.ts'
import { type Admission, type AdmissionRule, type Intent, type SteeringFacts, YES } from './rule.ts'

/**
 * Returns the gates that can hold the rollout now. A bad change can keep a gate false until it is repaired or undone.
 * So during a repair, a gate counts only once it has been true.
 */
export function countingGates(gates: readonly ObjectGate[], state: SteeringState, isRepair: boolean): ObjectGate[] {
  const { wereTrue } = watchOf(state)
  return gates.filter(({ name }) => !state.waivedGates.includes(name) && (!isRepair || wereTrue.includes(name)))
}

/** A node that an earlier rollout has left out of service may be why a gate is false. So its recovery does not wait. */
export function dependsOnObjects({ state, pool }: SteeringFacts, intent: Intent): boolean {
  const { next, rolling } = watchOf(state)
  if (intent === 'cordon') return pool !== null && rolling !== 'recovery'
  return next === 'end' || (pool !== null && next !== 'recovery')
}

export const untilObjectsPass: AdmissionRule<SteeringFacts> = (facts, intent) =>
  dependsOnObjects(facts, intent) ? untilPassed(facts, facts.objectGates ?? []) : YES

export const untilSoakMayCount: AdmissionRule<SteeringFacts> = (facts) => {
  const { state, objectGates = [] } = facts
  if (state.soak === null || state.soak.failure !== null) return YES
  const open = objectGates.filter((gate) => !readingOf(state, gate)?.hasRecovered)
  const admission = untilPassed(facts, open)
  // If the gate is only unknown, nothing speaks against the change.
  const isFalse = open.some((gate) => readingOf(state, gate)?.verdict === 'fail')
  if (admission.kind !== 'stop' || !isFalse) return admission
  return { ...admission, by: 'soak', why: `${sayStage(state, state.soak.pool)} failed in its soak: ${admission.why}` }
}

/** A gate is false after each node. So until it has recovered, it only keeps the time of a soak from counting. */
export function readingsForSoak(gates: readonly ObjectGate[], state: SteeringState): GateReading[] {
  return gates.map((gate) => {
    const { verdict = 'unknown', why = '', hasRecovered = false } = readingOf(state, gate) ?? {}
    if (!hasRecovered) return { name: gate.name, verdict: 'unknown', why: sayOpen(gate, state) }
    return { name: gate.name, verdict, why, ...(gate.onFail === 'hold' && { mayRecover: true }) }
  })
}

function untilPassed(facts: SteeringFacts, gates: readonly ObjectGate[]): Admission {
  const { state } = facts
  const open = gates.filter((gate) => !readingOf(state, gate)?.passes)
  if (open.length === 0) return YES
  const why = sayReasons(open.map((gate) => sayOpen(gate, state)))
  const stops = open.some((gate) => gate.onFail === 'stop' && readingOf(state, gate)?.verdict === 'fail')
  // Before its first node, the change cannot be the cause.
  if (stops && watchOf(state).isDisturbed) return { kind: 'stop', by: 'gate', why }
  const ends = open.map((gate) => readingOf(state, gate)?.settlesAtMs ?? Number.POSITIVE_INFINITY)
  const untilMs = Math.max(...ends)
  return heldByGates(facts, why, Number.isFinite(untilMs) ? untilMs : null)
}

function sayOpen(gate: ObjectGate, state: SteeringState): string {
  const reading = readingOf(state, gate)
  if (reading === undefined) return `gate ${gate.name} needs a new reading`
  return reading.verdict === 'pass' ? `${reading.why}, and settles for ${sayTimeSpan(gate.settleSeconds)}` : reading.why
}

/** True if a new reading can end the wait of a soak for its gates. */
export function hasSettledUnread(state: SteeringState, nowMs: number): boolean {
  return nowMs >= (settledAtMs(watchOf(state).readings) ?? Number.POSITIVE_INFINITY)
}
