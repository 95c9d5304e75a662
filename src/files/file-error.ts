import type { Problem } from '../core/model/problem.ts'

/** A file cannot be read, or its meaning is not clear. The message quotes no text value, because it can be a secret. */
export class FileError extends Error {
  readonly kind: 'unreadable' | 'invalid'
  readonly what: string
  readonly fix: string

  /** `what` includes the name of the file. */
  constructor(kind: 'unreadable' | 'invalid', what: string, fix: string) {
    super(`${what}; ${fix}`)
    this.kind = kind
    this.what = what
    this.fix = fix
  }
}

export function mistakeAt(file: string, line: number, what: string, fix: string): FileError {
  return new FileError('invalid', `${file}:${line}: ${what}`, fix)
}

/** Converts a `FileError` to a problem of the setting `where`. Throws all other errors. */
export function asProblem(error: unknown, where: string): Problem {
  if (!(error instanceof FileError)) throw error
  return { where, what: error.what, fix: error.fix }
}
