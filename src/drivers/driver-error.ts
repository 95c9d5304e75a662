import type { ErrorKind } from '../ports/program.ts'

/** Becomes the `error` of an answer. Temporal's history keeps the message, so it must contain no secret. */
export class DriverError extends Error {
  readonly kind: ErrorKind

  constructor(kind: ErrorKind, message: string) {
    super(message)
    this.kind = kind
  }
}
