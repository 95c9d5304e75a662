import type { BatchNode } from '../model/batch.ts'
import { DRAIN_POOL } from '../model/node-drain.ts'
import type { GateReading, Harm, Observed, Soak, SteeringState } from '../model/steering-state.ts'
import { sayStage } from '../steering/stages.ts'
import { sayReasons } from '../text/lists.ts'
import { type AdmissionRule, LONGEST_GATE_HOLD_HOURS, type SteeringFacts, YES } from './rule.ts'
import { outsideWindows } from './window.ts'

/** One check of the changed nodes and their workloads. */
export interface SoakReport {
  readonly brokenNodes: readonly string[]
  readonly harmed: readonly Harm[]
  readonly hasPods: boolean
  readonly observed: Observed
  readonly restarts?: string | undefined
  /** Set if the changed nodes are empty, and the drain of this node can give them pods. */
  readonly donor?: BatchNode | undefined
}

export interface SoakCheck {
  readonly report: SoakReport | { readonly unknown: string }
  readonly gates: readonly GateReading[]
  readonly nowMs: number
}

export interface SoakLimits {
  readonly checkSeconds: number
  /** How long a workload may lack pods. */
  readonly recoverySeconds: number
}

/** A check that is later than this follows a worker outage, in which noderoll observed nothing. */
const LATE_MS = 120_000
/** How long noderoll lets evicted pods start before it checks whether the changed nodes need a donor. */
const MOVING_SECONDS = 10

export const whileSoaking: AdmissionRule<SteeringFacts> = (facts, intent) => {
  const { state, nowMs } = facts
  const { soak } = state
  if (soak === null) return YES
  const stage = sayStage(state, soak.pool)
  if (soak.failure !== null) return { kind: 'stop', by: 'soak', why: saySoakFailure(state, soak.pool, soak.failure) }
  const unknownMs = (soak.checkedAtMs ?? nowMs) - (soak.unknownSinceMs ?? nowMs)
  if (unknownMs >= LONGEST_GATE_HOLD_HOURS * 3_600_000) {
    const why = `the soak of ${stage} had no clear result for ${LONGEST_GATE_HOLD_HOURS} h: ${sayReasons(soak.unknown, 3)}`
    return { kind: 'stop', by: 'gate', why }
  }
  if (soak.donors?.next) {
    // Only the donor asks for a cordon now. Its drain disturbs applications, so it needs a window.
    const asDonor = outsideWindows({ ...facts, pool: soak.pool }, intent)
    if (asDonor.kind !== 'yes' || intent === 'cordon') return asDonor
  }
  const isCounting = soak.leftMs > 0 && soak.donors === undefined && soak.arriving === undefined
  const shown = isCounting ? [] : soak.harmed
  const open = [...soak.unknown, ...shown.map(({ why }) => why)]
  if (open.length > 0)
    return { kind: 'hold', by: 'soak', why: `the soak of ${stage} is extended: ${sayReasons(open, 3)}`, untilMs: null }
  if (soak.donors !== undefined && soak.checkedAtMs !== null)
    return { kind: 'hold', by: 'soak', why: `the soak of ${stage} waits for pods on its nodes`, untilMs: null }
  return { kind: 'hold', by: 'soak', why: `${stage} soaks`, untilMs: (soak.checkedAtMs ?? nowMs) + soak.leftMs }
}

export function saySoakFailure(state: SteeringState, pool: string, why: string): string {
  return `${sayStage(state, pool)} failed in its soak: ${why}`
}

/** Only the time between two checks with a clear result counts. So a soak never passes unobserved. */
export function afterCheck(soak: Soak, { report, gates, nowMs }: SoakCheck, limits: SoakLimits): Soak {
  const recovering = gates.filter(({ verdict, mayRecover }) => verdict === 'fail' && mayRecover)
  const gatesWith = (verdict: GateReading['verdict']): string[] =>
    gates.filter((gate) => gate.verdict === verdict && !recovering.includes(gate)).map(({ why }) => why)
  const seen = 'unknown' in report ? null : report
  const unknown = [...('unknown' in report ? [report.unknown] : []), ...gatesWith('unknown')]
  const sinceCheckMs = nowMs - (soak.checkedAtMs ?? nowMs)
  const isObserved = unknown.length + soak.unknown.length === 0 && sinceCheckMs <= limits.checkSeconds * 1000 + LATE_MS
  const earlier = new Map(soak.harmed.map(({ id, sinceMs }) => [id, sinceMs]))
  // In a busy cluster, some workload always lacks a pod. So after the end of the time, no further workload counts.
  const ofGates = recovering.map(({ name, why }) => ({ id: `gate ${name}`, why }))
  const harmed = (seen === null ? soak.harmed : [...seen.harmed, ...ofGates])
    .filter(({ id }) => soak.leftMs > 0 || earlier.has(id))
    .map((one) => ({ ...one, sinceMs: earlier.get(one.id) ?? nowMs }))
  const overdue = harmed
    .filter(({ sinceMs }) => seen !== null && nowMs - sinceMs >= limits.recoverySeconds * 1000)
    .map(({ why }) => `for more than ${limits.recoverySeconds} s (workloads.timeout), ${why}`)
  const failures = [...(seen?.brokenNodes ?? []), ...overdue, ...gatesWith('fail')]
  const isCalm = unknown.length + harmed.length + failures.length === 0
  const donors = donorsAfter(soak, seen, isCalm)
  const observed = (seen?.observed?.pods ?? -1) >= (soak.observed?.pods ?? 0) ? seen?.observed : soak.observed
  const restarts = seen?.restarts ?? soak.observed?.restarts
  const isFirstOfMove = soak.pool === DRAIN_POOL && soak.checkedAtMs === null
  const arriving = harmed.flatMap(({ id }) => (isFirstOfMove || soak.arriving?.includes(id) ? id : []))
  const counts = isObserved && soak.donors === undefined && soak.arriving === undefined
  return {
    pool: soak.pool,
    leftMs: Math.max(0, soak.leftMs - (counts ? sinceCheckMs : 0)),
    checkedAtMs: nowMs,
    unknown,
    ...(unknown.length > 0 && { unknownSinceMs: soak.unknownSinceMs ?? nowMs }),
    harmed,
    sawPods: soak.sawPods || seen?.hasPods === true,
    ...(observed && { observed: { ...observed, ...(restarts && { restarts }) } }),
    ...(donors && { donors }),
    ...(arriving.length > 0 && { arriving }),
    failure: failures.length === 0 ? null : sayReasons(failures),
  }
}

/** A donor takes more pods from the workloads, so it goes only after a check without a finding. */
function donorsAfter({ donors }: Soak, seen: SoakReport | null, isCalm: boolean): Soak['donors'] {
  if (donors === undefined || (seen !== null && seen.donor === undefined)) return undefined
  return { ...donors, next: isCalm ? (seen?.donor ?? null) : null }
}

export function withDonorTried(state: SteeringState, names: readonly string[], nowMs: number): SteeringState {
  const { soak } = state
  if (soak?.donors === undefined) return state
  const donors = { tried: [...soak.donors.tried, ...names], next: null }
  return { ...state, soak: { ...soak, donors, checkedAtMs: nowMs } }
}

export function hasPassed({ leftMs, unknown, harmed, failure }: Soak): boolean {
  return leftMs === 0 && unknown.length + harmed.length === 0 && failure === null
}

export function nextCheckMs({ checkedAtMs, leftMs, unknown, donors }: Soak, checkSeconds: number): number {
  if (checkedAtMs === null) return 0
  if (donors !== undefined) {
    const arePodsMoving = donors.next === null && unknown.length === 0
    return checkedAtMs + Math.min(checkSeconds, arePodsMoving ? MOVING_SECONDS : checkSeconds) * 1000
  }
  const isCounting = leftMs > 0 && unknown.length === 0
  return checkedAtMs + Math.min(checkSeconds * 1000, isCounting ? leftMs : Number.POSITIVE_INFINITY)
}
