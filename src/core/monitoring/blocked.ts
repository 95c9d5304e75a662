import { isEnded, type Progress, sayStep } from '../model/progress.ts'
import { sayReasons } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import type { Timing } from './timing.ts'

/** One cause often blocks many nodes in a row. */
const QUIET_MS = 30 * 60_000
const MOST_NODES = 10

/** Returns when to report that the rollout is blocked. Null if it rests as planned, or if each wait was reported. */
export function blockedAtMs(timing: Timing, afterMs: number, reportedAtMs = Number.NEGATIVE_INFINITY): number | null {
  const starts = timing.nodes.filter(({ step }) => !isEnded(step)).map(({ sinceMs }) => sinceMs)
  if (starts.length === 0 && !timing.isResting) starts.push(timing.advancedAtMs)
  const unreported = starts.map((sinceMs) => sinceMs + afterMs).filter((dueMs) => dueMs > reportedAtMs)
  return unreported.length === 0 ? null : Math.max(Math.min(...unreported), reportedAtMs + QUIET_MS)
}

/** Returns what the rollout waits for, and its slowest nodes. */
export function whyBlocked(
  timing: Timing,
  { nodes, hold, waitsFor }: Pick<Progress, 'nodes' | 'hold' | 'waitsFor'>,
  nowMs: number,
): string[] {
  const since = (ms: number): string => sayTimeSpan((nowMs - ms) / 1000)
  const slowest = timing.nodes.filter(({ step }) => !isEnded(step)).sort((a, b) => a.sinceMs - b.sinceMs)
  const lines = slowest.slice(0, MOST_NODES).map(({ node, step, sinceMs }) => {
    const why = sayReasons(nodes.find((one) => one.node === node)?.waitsFor ?? [], 3)
    return `${node} has been in step "${sayStep(step)}" for ${since(sinceMs)}${why && `: ${why}`}`
  })
  if (lines.length === 0) lines.push(`No node has started for ${since(timing.advancedAtMs)}`)
  if (hold) return [...lines, hold.reason]
  return waitsFor.length === 0 ? lines : [...lines, `The rollout waits for: ${sayReasons(waitsFor)}`]
}
