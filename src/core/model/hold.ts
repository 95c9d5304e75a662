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
  /** Set while a stage waits for its approval: the value of `stage` for the update `approve`. */
  readonly stage?: string
  /** What an approver must know first. */
  readonly warning?: string
  /** What the stage that waits for an approval will change, and what the soak before it has seen. */
  readonly details?: readonly string[]
}

const VERBS: Readonly<Partial<Record<HoldKind, string>>> = { pause: 'continue it', approval: 'approve it' }

/** Says what holds the rollout, until when, and which command ends the wait. */
export function sayHold({ kind, reason, until, command, warning, details = [] }: Hold): string {
  const when = until === null ? '' : ` until ${sayMoment(Date.parse(until))}`
  const how = command === null ? [] : [`${VERBS[kind] ?? 'end the rollout'} with: ${command}`]
  return [`${warning === undefined ? '' : `${warning}. `}${reason}${when}`, ...details, ...how].join('; ')
}

/** Formats a time as `2027-03-27 21:00:00Z`. */
export function sayMoment(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19).replace('T', ' ')}Z`
}
