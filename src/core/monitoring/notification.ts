import type { EndpointUse } from '../access/endpoints.ts'
import type { NodeAccount } from '../account/account.ts'
import type { Applications } from '../model/applications.ts'
import type { ChangeDescription } from '../model/description.ts'
import type { EVENTS, Subscription } from '../model/subscription.ts'

export interface Notification {
  readonly kind: 'rollout' | 'notice'
  readonly event: (typeof EVENTS)[number]
  readonly cluster: string
  readonly title: string
  readonly lines: readonly string[]
  /** One of the lines says the same. Missing for a notice, and before the rollout has a plan. */
  readonly change?: ChangeDescription
  /** The state of every node. Only for the end of a rollout. */
  readonly account?: NodeAccount
  readonly applications?: Applications
}

export function endpointsOfNotify(notify: readonly Subscription[] = []): EndpointUse[] {
  return notify.map(({ endpoint }, index) => ({
    where: `notify.${index}`,
    name: endpoint,
    types: ['slack', 'webhook'],
  }))
}
