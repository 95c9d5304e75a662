import { CancellationScope, condition, isCancellation } from '@temporalio/workflow'

/**
 * Runs tasks in parallel and joins their results. If a task fails, cancels the other tasks, waits until all have ended,
 * and throws the first error.
 */
export function together<T>(tasks: readonly (() => Promise<T[]>)[]): Promise<T[]> {
  const scope = new CancellationScope()
  return scope.run(async () => {
    const failures: unknown[] = []
    const results = await Promise.all(
      tasks.map(async (task) => {
        try {
          return await task()
        } catch (error) {
          failures.push(error)
          scope.cancel()
          return []
        }
      }),
    )
    if (failures.length > 0) throw failures[0]
    return results.flat()
  })
}

/**
 * Why `interruptible` cancelled the work.
 * - `deadline`: the time limit has expired.
 * - `cancelNow`: an operator sent the signal `cancel` with `now: true`, or a node failed.
 * - `cancelled`: the workflow was cancelled through Temporal.
 */
export type Interruption = 'deadline' | 'cancelNow' | 'cancelled'

export type Interruptible<T> =
  | { readonly kind: 'ended'; readonly value: T }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'interrupted'; readonly why: Interruption }

/**
 * Runs work until it ends, or cancels it for one of the reasons in `Interruption`. Waits until the work has stopped.
 * Does not use Temporal's `withTimeout`, which reports a timeout as a cancellation.
 */
export async function interruptible<T>(
  work: () => Promise<T>,
  limit: { readonly milliseconds: number | null; readonly summary: string; cancelNow(): boolean },
): Promise<Interruptible<T>> {
  const scope = new CancellationScope()
  let isEnded = false
  const end = (how: Interruptible<T>) => {
    isEnded = true
    return how
  }
  const running = scope.run(work).then(
    (value) => end({ kind: 'ended', value }),
    (error: unknown) => end({ kind: 'failed', error }),
  )
  let why: Interruption | null = null
  try {
    const { milliseconds, summary } = limit
    const isOver = () => isEnded || limit.cancelNow()
    const inTime = await (milliseconds === null ? condition(isOver) : condition(isOver, milliseconds, { summary }))
    if (inTime === false) why = 'deadline'
    else if (!isEnded) why = 'cancelNow'
  } catch (error) {
    if (!isCancellation(error)) throw error
    why = 'cancelled'
  }
  if (why !== null) scope.cancel()
  const ended = await CancellationScope.nonCancellable(() => running)
  // If the interrupted work has failed, report its failure (CKS-20). If it has succeeded, report the interruption.
  if (why === null || (ended.kind === 'failed' && !isCancellation(ended.error))) return ended
  return { kind: 'interrupted', why }
}

/** Runs work until it ends. When `stop` returns true, cancels the work, unless `mayCancel` returns false. */
export async function breakable<T>(
  work: () => Promise<T>,
  stop: () => boolean,
  mayCancel: () => boolean = () => true,
): Promise<T> {
  const scope = new CancellationScope()
  let ended = false
  const running = scope.run(work).finally(() => {
    ended = true
  })
  // Prevent an unhandled rejection if the work fails. The caller receives the error through the returned promise.
  running.catch(() => undefined)
  // If the workflow is cancelled, Temporal cancels `work` too. Without `nonCancellable`, this function would then
  // reject before `work` has ended.
  await CancellationScope.nonCancellable(() => condition(() => ended || stop()))
  if (!ended && mayCancel()) scope.cancel()
  return running
}
