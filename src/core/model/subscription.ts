export const EVENTS = ['started', 'blocked', 'needsApproval', 'failed', 'cancelled', 'done'] as const

/** One entry of `notify` in a spec. */
export interface Subscription {
  readonly endpoint: string
  readonly events: readonly (typeof EVENTS)[number][]
  readonly blockedAfterSeconds: number
}
