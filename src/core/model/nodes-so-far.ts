/** With the first 20 names. */
export interface SomeNodes {
  readonly count: number
  readonly names: readonly string[]
}

/** Where all attempts at a change have left the machines. The first three lists have no node in common. */
export interface NodesSoFar {
  /** These machines have the change, even if their checks have failed. After an undo, they are as before. */
  readonly changed: SomeNodes
  /** noderoll has acted on these machines, but they lack a part of the change, or that is unknown. */
  readonly begun: SomeNodes
  readonly notYet: SomeNodes
  /** The changed or begun machines that do not run. */
  readonly off: SomeNodes
  /** The nodes that noderoll has left cordoned. */
  readonly cordoned: SomeNodes
}
