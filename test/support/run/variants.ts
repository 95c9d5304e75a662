/** Marks rows of a table that `.ci/run` leaves to the release suite. Each other command runs them. */
export function variants<const T>(...rows: readonly T[]): readonly T[] {
  return process.env.NODEROLL_VARIANTS === 'none' ? [] : rows
}
