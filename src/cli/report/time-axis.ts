import type { Period } from '../../core/report/report.ts'

/** One wait takes at most this share of the width that the work takes, and all waits together `ALL_WAITS`. */
const ONE_WAIT = 0.06
const ALL_WAITS = 0.4
const SHORTEST_FOLD_MS = 60_000
/** The width of a label, in percent of the axis. */
const LABEL = 10
const TICK_SECONDS = [1, 5, 15, 60, 300, 900, 1_800, 3_600, 10_800, 21_600, 43_200]

type Range = [fromMs: number, toMs: number]

export interface TimeAxis {
  /** The position of an ISO time, in percent. */
  at(time: string): number
  /** The waits that are drawn shorter than they were. */
  readonly folds: readonly Period[]
  readonly ticks: readonly string[]
}

/** Shortens the long waits between `busy` periods. Otherwise, a weekend would shrink the work to a few pixels. */
export function timeAxis(whole: Period, busy: readonly Period[]): TimeAxis {
  const [startMs, endMs] = rangeOf(whole)
  const waits = gapsIn([startMs, endMs], busy.map(rangeOf)).filter(([from, to]) => to - from >= SHORTEST_FOLD_MS)
  const workMs = Math.max(1, endMs - startMs - waits.reduce((sum, [from, to]) => sum + to - from, 0))
  const foldMs = workMs * Math.min(ONE_WAIT, ALL_WAITS / waits.length)
  const folds = waits.filter(([from, to]) => to - from > 2 * foldMs)
  const drawnMs = (ms: number): number =>
    folds.reduce(
      (drawn, [from, to]) => drawn - Math.max(0, Math.min(ms, to) - from) * (1 - foldMs / (to - from)),
      ms - startMs,
    )
  const widthMs = drawnMs(endMs) || 1
  const at = (ms: number): number => (100 * drawnMs(ms)) / widthMs

  const tickMs = 1000 * (TICK_SECONDS.find((seconds) => (100_000 * seconds) / widthMs >= LABEL) ?? 86_400)
  const candidates = [...folds.map(([, to]) => to), startMs]
  for (const [from, to] of gapsIn([startMs, endMs], folds))
    for (let ms = Math.ceil(from / tickMs) * tickMs; ms < to; ms += tickMs) candidates.push(ms)
  const ticks: number[] = []
  for (const ms of candidates)
    if (at(ms) <= 100 - LABEL && ticks.every((other) => Math.abs(at(other) - at(ms)) >= LABEL)) ticks.push(ms)

  return {
    at: (time) => at(Date.parse(time)),
    folds: folds.map(([from, to]) => ({ start: isoOf(from), end: isoOf(to) })),
    ticks: ticks.map(isoOf).sort(),
  }
}

function gapsIn([startMs, endMs]: Range, ranges: readonly Range[]): Range[] {
  const gaps: Range[] = []
  let reachedMs = startMs
  for (const [from, to] of [...ranges, [endMs, endMs] as Range].sort((a, b) => a[0] - b[0])) {
    if (from > reachedMs) gaps.push([reachedMs, from])
    reachedMs = Math.max(reachedMs, to)
  }
  return gaps
}

function rangeOf({ start, end }: Period): Range {
  return [Date.parse(start), Date.parse(end)]
}

function isoOf(ms: number): string {
  return new Date(ms).toISOString()
}
