import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { isTemporary } from '../../../ports/errors.ts'
import type { Answer } from './call.ts'

/** A server that has never answered may not exist. Otherwise, as in kubectl. */
const MOST_RETRIES = { beforeAnswer: 2, afterAnswer: 10 }
const PATIENCE_MS = 60_000

const scope = new AsyncLocalStorage<{ isOpen: boolean }>()

/**
 * Runs the reads of a command that no workflow guards. Each waits for a slow login, and is repeated after an error that
 * can pass. In a rollout, Temporal repeats the step instead.
 */
export async function withPatience<T>(reads: () => Promise<T>): Promise<T> {
  const own = { isOpen: true }
  try {
    return await scope.run(own, reads)
  } finally {
    // A cache that these reads have started also serves the rollout.
    own.isOpen = false
  }
}

export function hasPatience(): boolean {
  return scope.getStore()?.isOpen === true
}

/** Returns the last answer, or throws the last error. */
export async function repeatRead(
  read: () => Promise<Answer>,
  hasAnswered: () => boolean,
  signal: AbortSignal,
): Promise<Answer> {
  let untilMs: number | undefined
  for (let retries = 0; ; retries++) {
    const reading = read()
    const pauseMs = await reading.then(pauseAfterAnswer, pauseAfterError)
    untilMs ??= performance.now() + PATIENCE_MS
    const mayRepeat = hasPatience() && retries < MOST_RETRIES[hasAnswered() ? 'afterAnswer' : 'beforeAnswer']
    if (pauseMs === null || !mayRepeat || performance.now() + pauseMs > untilMs) return reading
    if (!(await sleep(pauseMs, true, { signal }).catch(() => false))) return reading
  }
}

function pauseAfterAnswer({ code, retryAfterSeconds }: Answer): number | null {
  return code === 429 || code >= 500 ? (retryAfterSeconds ?? 1) * 1000 : null
}

/** A new try after a refused login would ask the user again. */
function pauseAfterError(error: unknown): number | null {
  return isTemporary(error) && error.status !== 401 && !error.needsLogin ? 1_000 : null
}
