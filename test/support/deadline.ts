import type { Deadline } from '../../src/ports/deadline.ts'

/** Returns the abort signal as a `Deadline`. By default, the signal never aborts. */
export function deadline(signal: AbortSignal = new AbortController().signal): Deadline {
  return signal as Deadline
}
