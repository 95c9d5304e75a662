import { USUAL_NODE_SECONDS } from '../choice/node-times.ts'
import { type Finding, refusal, sayFinding } from '../findings/finding.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { Calendar, Span, SteeringState } from '../model/steering-state.ts'
import { currentStage } from '../steering/stages.ts'
import { type AdmissionRule, type SteeringFacts, YES } from './rule.ts'

/** How far a calendar looks ahead. */
export const CALENDAR_DAYS = 180
/** The choice of a node takes a moment, so a window must be this much longer than the node. */
const MARGIN_SECONDS = 60

export const outsideWindows: AdmissionRule<SteeringFacts> = ({ policy, state, pool, nowMs }, intent) => {
  if (pool === null || policy.windows.length === 0 || currentStage(policy, state, pool).ignoresWindows) return YES
  const seconds = usualSeconds(policy, state, pool)
  const spans = state.calendar?.spans ?? []
  const open = spans.find(([opensMs, closesMs]) => opensMs <= nowMs && nowMs < closesMs)
  // At its cordon, a node has already used a part of its usual duration.
  if (open !== undefined && (intent === 'cordon' || nowMs + seconds * 1000 <= open[1])) return YES
  const next = nextFitting(spans, seconds, nowMs)
  if (next === undefined) return { kind: 'stop', by: 'window', why: sayFinding(noWindow(pool, seconds)) }
  const why =
    open === undefined
      ? 'the maintenance window is closed'
      : 'no further node fits into this maintenance window, so the rollout sleeps'
  return { kind: 'hold', by: 'window', why, untilMs: next[0] }
}

/** Returns the first window that still has time for a node. */
export function nextFitting(spans: readonly Span[], seconds: number, nowMs: number): Span | undefined {
  return spans.find(([opensMs, closesMs]) => closesMs - Math.max(opensMs, nowMs) >= (seconds + MARGIN_SECONDS) * 1000)
}

export function noWindow(pool: string, seconds: number): Finding {
  const needed = `${Math.ceil((seconds + MARGIN_SECONDS) / 60)} min`
  return refusal(
    'windowTooShort',
    pool,
    `a node of pool ${pool} needs a maintenance window of ${needed}, but the next ${CALENDAR_DAYS} days have none`,
    'Make a window longer, exclude fewer dates, or set nodeDuration',
  )
}

/** Uses the median, so that one blocked drain or one worker outage does not shorten all later windows. */
export function usualSeconds(policy: SteeringPolicy, state: SteeringState, pool: string): number {
  const sorted = (state.measuredSeconds[pool] ?? []).toSorted((a, b) => a - b)
  const median = sorted[Math.floor((sorted.length - 1) / 2)]
  return Math.max(1, policy.nodeSeconds ?? median ?? state.recordedSeconds[pool] ?? USUAL_NODE_SECONDS)
}

/** A new calendar also follows changes of the rules of a time zone. */
export function isOutdated(calendar: Calendar | null, nowMs: number): boolean {
  return calendar === null || nowMs - calendar.readAtMs >= 7 * 86_400_000
}
