import { it } from 'vitest'

/** Marks rows of a table that `.ci/run` leaves to the release suite. Each other command runs them. */
export function variants<const T>(...rows: readonly T[]): readonly T[] {
  return process.env.NODEROLL_VARIANTS === 'none' ? [] : rows
}

/** Like `it`, for a slow test in a file that CI runs. */
export function itBeforeRelease(title: string, test: () => Promise<void>, timeoutMs?: number): void {
  for (const one of variants(title)) it(one, test, timeoutMs)
}
