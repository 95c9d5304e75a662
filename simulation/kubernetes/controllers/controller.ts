import type { Change } from '../objects/store.ts'

/** Keeps one part of the cluster in its desired state, for example the pods of a ReplicaSet. */
export interface Controller {
  /**
   * Returns the keys to pass to `reconcile` after this change. Most controllers use the namespace and the name of an
   * object as its key.
   */
  keysOf(change: Change): readonly string[]
  /**
   * Compares the current state with the desired state and changes the cluster. Returns the milliseconds until the next
   * run, or undefined to wait for a change.
   */
  reconcile(key: string): number | undefined
}
