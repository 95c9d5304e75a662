import type { Offer } from './offer.ts'
import type { WorkloadId } from './workload-state.ts'

/** Outlasts its drain, so that the uncordon can compare the node with it. */
export const BEFORE_MARK = 'noderoll.io/before-drain'

export interface BeforeDrain {
  /** Another one shows the reboot. */
  readonly bootId: string | null
  readonly offer: Offer
  /** The workload of each working pod on the node. Missing if no drain has seen the node. */
  readonly served?: readonly WorkloadId[] | undefined
  /** Those whose pod did not work there. */
  readonly broken?: readonly WorkloadId[] | undefined
  /** No reboot follows a move. */
  readonly isMove?: true | undefined
  /** `cordonedAt` of the Node. It tells the cordon of this mark from a later one. */
  readonly cordonedAt?: string | undefined
  /** Set while the node takes pods, and noderoll watches them. */
  readonly isOnTrial?: true | undefined
}
