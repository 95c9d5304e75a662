export type HoldKind = 'pause' | 'soak' | 'approval' | 'window' | 'gate'

/** Why no further node begins. Nodes in progress still finish. */
export interface Hold {
  readonly kind: HoldKind
  readonly reason: string
  readonly since: string
  /** ISO time at which the hold ends or times out. Null if it is unknown. */
  readonly until: string | null
  /** The command that ends the wait. */
  readonly command: string | null
  /** Only for an approval: the value of `stage` for the update `approve`. */
  readonly stage?: string
}
