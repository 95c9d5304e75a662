import type { Hold } from '../model/hold.ts'
import { isEnded, type NodeStep, type Progress } from '../model/progress.ts'
import { MAY_BE_OFF } from './steps.ts'

/** The upper bounds of the histogram of step durations. Running rollouts carry their counts, so do not change them. */
export const BUCKET_SECONDS = [1, 5, 15, 30, 60, 120, 300, 600, 1200, 3600] as const

export interface Durations {
  readonly count: number
  readonly sumSeconds: number
  /** For each of `BUCKET_SECONDS`, how many steps took at most this long. */
  readonly buckets: readonly number[]
}

export interface TimedNode {
  readonly node: string
  readonly pool: string
  readonly step: NodeStep
  readonly sinceMs: number
  /** Since when the machine may be off. */
  readonly offSinceMs: number | null
}

/** How long the steps of a rollout take. Its size does not grow with the number of finished nodes. */
export interface Timing {
  /** When a node last reached a new step, or a planned hold began or ended. */
  readonly advancedAtMs: number
  readonly isResting: boolean
  readonly nodes: readonly TimedNode[]
  readonly durations: Readonly<Partial<Record<NodeStep, Durations>>>
}

export function startTiming(nowMs: number): Timing {
  return { advancedAtMs: nowMs, isResting: false, nodes: [], durations: {} }
}

export function holdKindOf({ hold, paused }: Pick<Progress, 'hold' | 'paused'>): Hold['kind'] | null {
  return hold?.kind ?? (paused ? 'pause' : null)
}

export function withProgress(
  before: Timing,
  progress: Pick<Progress, 'nodes' | 'hold' | 'paused'>,
  nowMs: number,
): Timing {
  const known = new Map(before.nodes.map((one) => [one.node, one]))
  const durations = { ...before.durations }
  const kind = holdKindOf(progress)
  // A soak without an end is extended, for example because Prometheus does not respond.
  const isResting = kind === 'soak' ? progress.hold?.until !== null : kind !== null && kind !== 'gate'
  let hasAdvanced = isResting !== before.isResting
  const nodes = progress.nodes.map(({ node, pool, step }): TimedNode => {
    const last = known.get(node)
    if (last?.step === step) return last
    hasAdvanced = true
    // A step that ends in the same instant has run no activity.
    if (last !== undefined && !isEnded(last.step) && nowMs > last.sinceMs)
      durations[last.step] = withDuration(durations[last.step], (nowMs - last.sinceMs) / 1000)
    return { node, pool, step, sinceMs: nowMs, offSinceMs: offSince(last?.offSinceMs ?? null, step, nowMs) }
  })
  return { advancedAtMs: hasAdvanced ? nowMs : before.advancedAtMs, isResting, nodes, durations }
}

function offSince(beforeMs: number | null, step: NodeStep, nowMs: number): number | null {
  if (MAY_BE_OFF[step]) return beforeMs ?? nowMs
  return step === 'failed' ? beforeMs : null
}

function withDuration(before: Durations | undefined, seconds: number): Durations {
  return {
    count: (before?.count ?? 0) + 1,
    sumSeconds: (before?.sumSeconds ?? 0) + seconds,
    buckets: BUCKET_SECONDS.map((bound, index) => (before?.buckets[index] ?? 0) + Number(seconds <= bound)),
  }
}
