import type { EndpointUse } from '../access/endpoints.js'

export const EVENTS = ['started', 'blocked', 'needsApproval', 'failed', 'cancelled', 'done'] as const

/** One entry of `notify` in a spec. */
export interface Subscription {
  readonly endpoint: string
  readonly events: readonly (typeof EVENTS)[number][]
  readonly blockedAfterSeconds: number
}

export interface Notification {
  readonly kind: 'rollout' | 'notice'
  readonly event: (typeof EVENTS)[number]
  readonly cluster: string
  readonly title: string
  readonly lines: readonly string[]
}

export function endpointsOfNotify(notify: readonly Subscription[] = []): EndpointUse[] {
  return notify.map(({ endpoint }, index) => ({
    where: `notify.${index}`,
    name: endpoint,
    types: ['slack', 'webhook'],
  }))
}
