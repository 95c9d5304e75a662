import type { Deadline } from './deadline.ts'

export interface Watching {
  /** After this call, the watch no longer calls its callback. */
  close(): void
}

/** A list of objects that a watch keeps up to date. The watch calls `onChange` after every change. */
export interface Kept<T> extends Watching {
  /**
   * Returns the latest list. At the start, waits until the first list has arrived. Throws a `PortError` if the API
   * server does not return the list.
   */
  current(signal: Deadline): Promise<readonly T[]>
}
