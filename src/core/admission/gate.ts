import type { Gate, MetricGate } from '../model/gate.ts'
import type { GateReading } from '../model/steering-state.ts'
import { asForeign } from '../text/commands-in-text.ts'
import { sayReasons } from '../text/lists.ts'
import { type Admission, type AdmissionRule, LONGEST_GATE_HOLD_HOURS, type SteeringFacts, YES } from './rule.ts'

interface Series {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

const LONGEST_LABELS = 200

export const untilGatesPass: AdmissionRule<SteeringFacts> = (facts) => {
  const { policy, state, pool } = facts
  const open = state.gates.filter(({ verdict }) => verdict !== 'pass')
  if (pool === null || open.length === 0) return YES
  const stops = ({ name, verdict }: GateReading): boolean =>
    verdict === 'fail' && policy.gates.some((gate) => gate.name === name && gate.onFail === 'stop')
  const why = sayReasons(open.map((gate) => gate.why))
  // Before its first node, the change cannot be the cause.
  return state.hasChanged && open.some(stops) ? { kind: 'stop', by: 'gate', why } : heldByGates(facts, why, null)
}

export function heldByGates(
  { nowMs, gatedSinceMs = nowMs }: SteeringFacts,
  why: string,
  untilMs: number | null,
): Admission {
  return nowMs - gatedSinceMs >= LONGEST_GATE_HOLD_HOURS * 3_600_000
    ? { kind: 'stop', by: 'gate', why: `${why}, for ${LONGEST_GATE_HOLD_HOURS} h` }
    : { kind: 'hold', by: 'gate', why, untilMs }
}

/** A gate passes only if its query returns a series, and all series are numbers within its limits. */
export function judgeGate(gate: MetricGate, series: readonly Series[]): GateReading {
  const { name, min, max } = gate
  for (const one of series) {
    const isHigh = max !== null && one.value > max
    if (!isHigh && !(min !== null && one.value < min)) continue
    const limit = isHigh ? `above its max of ${max}` : `below its min of ${min}`
    return { name, verdict: 'fail', why: `gate ${name} fails: ${saySeries(one)} is ${limit}` }
  }
  const [first] = series
  if (first === undefined) return unknownGate(gate, 'its query returns no series; check the metric and its labels')
  const odd = series.find(({ value }) => !Number.isFinite(value))
  if (odd !== undefined) return unknownGate(gate, `its query returns ${saySeries(odd)}`)
  const found = series.length === 1 ? saySeries(first) : `${series.length} series`
  return { name, verdict: 'pass', why: `gate ${name} passes with ${found}` }
}

export function unknownGate({ name }: Gate, why: string): GateReading {
  return { name, verdict: 'unknown', why: `gate ${name} is unknown: ${why}` }
}

function saySeries({ labels, value }: Series): string {
  const pairs = Object.entries(labels).flatMap(([key, text]) => (key === '__name__' ? [] : `${key}="${text}"`))
  const rounded = Number(value.toPrecision(6))
  return pairs.length === 0 ? `${rounded}` : `${rounded} for {${asForeign(pairs.join(', ').slice(0, LONGEST_LABELS))}}`
}
