// A drain shares its steps with the jobs that change machines. A sentence of such a step takes these words.

const OF_MACHINES = {
  changed: 'changed',
  unchanged: 'unchanged',
  anUnchanged: 'an unchanged',
  change: 'change',
  rollout: 'rollout',
  stops: 'stops',
  back: 'back',
  outOfDate: 'out of date',
  unavailable: 'unavailable',
  /** True if a stop says in a line of its own what else may be the cause. */
  saysDoubtApart: false,
}

export type JobWords = typeof OF_MACHINES

const OF_DRAIN: JobWords = {
  changed: 'new',
  unchanged: 'old',
  anUnchanged: 'an old',
  change: 'drain',
  rollout: 'drain',
  stops: 'drains',
  back: 'uncordoned',
  outOfDate: 'not drained',
  unavailable: 'cordoned',
  saysDoubtApart: true,
}

/** `drain` is set for a job that only drains nodes. */
export function wordsFor({ drain }: { readonly drain?: unknown } = {}): JobWords {
  return drain ? OF_DRAIN : OF_MACHINES
}
