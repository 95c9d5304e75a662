import type { ArmSku } from './arm-skus.ts'

/** Settings of the ARM simulator. */
export interface ArmSettings {
  readonly subscriptionId: string
  readonly location: string
  readonly skus: readonly ArmSku[]
  /**
   * Limits for the number of CPU cores. Each key is a VM family, `cores` (all VMs except Spot) or `lowPriorityCores`
   * (Spot VMs). Without an entry, the limit is 10,000 cores.
   */
  readonly limits: Readonly<Record<string, number>>
  /** VM sizes that a VM can get without being deallocated first. Null means all sizes. */
  readonly clusterSizes: readonly string[] | null
  /** The published versions. All images have the same ones. */
  readonly imageVersions: readonly string[]
  readonly delays: ArmDelays
  /** Maximum number of list items in one response. */
  readonly pageSize: number
  /**
   * Value of the `Retry-After` header, in seconds. The header tells clients how long to wait before they poll an
   * operation.
   */
  readonly retryAfterSeconds: number
  /** Length of a minute for the read limits. The default is short, because operations take no time by default. */
  readonly minuteMs: number
}

/** How long operations take, in milliseconds. */
export interface ArmDelays {
  deallocateMs: number
  startMs: number
  updateMs: number
  diskMs: number
  /** Time to create a VM or to reimage an instance. Default: `updateMs`. */
  createMs?: number
  /** Time to delete a VM. Default: `updateMs`. */
  deleteMs?: number
  /** How long a VM exists after Azure has announced its deletion. Only for scale sets with terminate notifications. */
  terminateMs: number
  /** For this time after the deletion of an instance, responses contain the old capacity of the scale set. */
  capacityLagMs: number
}

export const NO_DELAYS: ArmDelays = {
  ...{ deallocateMs: 0, startMs: 0, updateMs: 0, diskMs: 0 },
  ...{ terminateMs: 0, capacityLagMs: 0 },
}
