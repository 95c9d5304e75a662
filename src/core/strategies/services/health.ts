/** Time settings for the checks of a service after its restart (KTRW-06). */
export interface HealthTiming {
  /** Time before the first check. */
  readonly delaySeconds: number
  readonly intervalSeconds: number
  /** If a check fails after this time, the update of the service has failed. */
  readonly timeoutSeconds: number
  /** How long all checks must succeed. A failed check or a restart of the service resets this time to 0. */
  readonly periodSeconds: number
}

/** The result of one check. `run` is systemd's id of the current run of the service. */
export interface HealthCheck {
  readonly run: string
  readonly why: string | null
  /** Seconds since the restart. */
  readonly at: number
}

/** The first successful check since the last failed check or restart. */
export interface HealthySince {
  readonly run: string
  readonly since: number
}

export type HealthVerdict =
  | { readonly kind: 'healthy' }
  | { readonly kind: 'tooLate'; readonly why: string }
  | { readonly kind: 'again'; readonly healthy: HealthySince | null; readonly why: string }

/** Decides after each check whether the service is healthy. One successful check is not enough (B29). */
export function judgeHealth(
  timing: HealthTiming,
  before: HealthySince | null,
  { run, why, at }: HealthCheck,
): HealthVerdict {
  const isLate = at >= timing.timeoutSeconds
  if (why !== null) return isLate ? { kind: 'tooLate', why } : { kind: 'again', healthy: null, why }
  if (isLate && before !== null && before.run !== run) return { kind: 'tooLate', why: 'it restarts again and again' }
  const healthy = before?.run === run ? before : { run, since: at }
  const left = timing.periodSeconds - (at - healthy.since)
  if (left <= 0) return { kind: 'healthy' }
  return {
    kind: 'again',
    healthy,
    why: `healthy so far; noderoll continues if all checks succeed for another ${Math.ceil(left)} s`,
  }
}
