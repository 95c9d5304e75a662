import type { ObjectGate } from '../model/gate.ts'
import type { GateReading, ObjectWatch, SteeringState, WatchedGate } from '../model/steering-state.ts'

const UNWATCHED: ObjectWatch = {
  isDisturbed: false,
  returnedAtMs: null,
  readings: [],
  dueMs: 0,
  wereTrue: [],
  next: 'other',
  rolling: 'other',
}

export function watchOf({ objects = UNWATCHED }: Pick<SteeringState, 'objects'>): ObjectWatch {
  return objects
}

export function withWatch(state: SteeringState, changes: Partial<ObjectWatch>): SteeringState {
  return { ...state, objects: { ...watchOf(state), ...changes } }
}

/** A status lags behind the node, so no earlier reading counts any more. */
export function withNodeReturned(state: SteeringState, nowMs: number): SteeringState {
  return withWatch(state, { isDisturbed: true, returnedAtMs: nowMs, readings: [], dueMs: 0 })
}

export function withSlotTaken(state: SteeringState): SteeringState {
  return withWatch(state, { next: 'other', rolling: watchOf(state).next })
}

export function readingOf(state: SteeringState, gate: ObjectGate): WatchedGate | undefined {
  const key = JSON.stringify(gate)
  return watchOf(state).readings.find((reading) => reading.key === key)
}

export interface ReadingTimes {
  /** The objects were read between these two times. */
  readonly beganMs: number
  readonly endedMs: number
  readonly validMs: number
}

/** `settle` counts from the return of the last node. After a reading that is not true, it counts from the next true one. */
export function withReadings(
  state: SteeringState,
  gates: readonly ObjectGate[],
  found: readonly GateReading[],
  { beganMs, endedMs, validMs }: ReadingTimes,
): SteeringState {
  const { returnedAtMs, wereTrue } = watchOf(state)
  const readings = gates.flatMap((gate): WatchedGate[] => {
    const reading = found.find(({ name }) => name === gate.name)
    if (reading === undefined) return []
    const before = readingOf(state, gate)
    const fromMs = before === undefined ? (returnedAtMs ?? endedMs) : endedMs
    const settlesAtMs = reading.verdict === 'pass' ? (before?.settlesAtMs ?? fromMs + gate.settleSeconds * 1000) : null
    const passes = settlesAtMs !== null && beganMs >= settlesAtMs
    const hasRecovered = passes || before?.hasRecovered === true
    return [{ ...reading, key: JSON.stringify(gate), settlesAtMs, passes, hasRecovered }]
  })
  const trueNames = found.flatMap(({ name, verdict }) => (verdict === 'pass' ? name : []))
  const dueMs = Math.min(endedMs + validMs, settledAtMs(readings) ?? Number.POSITIVE_INFINITY)
  return withWatch(state, { readings, dueMs, wereTrue: [...new Set([...wereTrue, ...trueNames])] })
}

/** Returns when the next of these gates can pass, or null if none is settling. */
export function settledAtMs(readings: readonly WatchedGate[]): number | null {
  const times = readings.flatMap(({ passes, settlesAtMs }) => (passes ? [] : (settlesAtMs ?? [])))
  return times.length === 0 ? null : Math.min(...times)
}
