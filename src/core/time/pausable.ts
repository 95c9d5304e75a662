/** A calculation that can take seconds in a large cluster. It yields wherever its caller may let other work run. */
export type Pausable<Result> = Generator<void, Result, void>

export function withoutPauses<Result>(work: Pausable<Result>): Result {
  for (;;) {
    const next = work.next()
    if (next.done) return next.value
  }
}
