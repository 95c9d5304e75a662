/** What was already broken when a change opened. Every other workload counts as whole. Keys come from `keyOf`. */
export interface Baseline {
  /** The changes that share this baseline name it by this time. */
  readonly at: string
  /** The number of living nodes. */
  readonly nodes: number
  readonly broken: Readonly<Record<string, readonly [available: number, wanted: number]>>
  /** Set if too many workloads were broken. The baseline says nothing about those with a higher key. */
  readonly lastKey?: string | undefined
  /**
   * How many pods each workload had running or starting. It tells a later worker whether a Pending pod comes from
   * scaling. Older versions omit this field.
   */
  readonly running?: Readonly<Record<string, number>> | undefined
  /** The pods that were starting. One that never becomes Ready is old damage. */
  readonly starting: readonly string[]
  /** By workload, what has failed later without the change. It is stored, because the unchanged nodes run out. */
  readonly excuses: Readonly<Record<string, readonly string[]>>
}

/** The limit of `running`. A full list may lack the smallest workloads. */
export const MOST_RUNNING = 5_000
