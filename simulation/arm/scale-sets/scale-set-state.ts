import type { ArmNode } from '../arm-node.ts'

/** A part of a resource in ARM's JSON format. */
export type ArmFields = Readonly<Record<string, unknown>>

export interface ArmScaleSet {
  readonly resourceGroup: string
  readonly name: string
  tags: Record<string, string>
  /** VM size of new instances. */
  size: string
  /** The wanted number of instances. Azure may still be creating or deleting some of them. */
  capacity: number
  /** Older capacity that responses contain until the time `until` (milliseconds since 1970). Null if there is none. */
  staleCapacity: { readonly capacity: number; readonly until: number } | null
  /** Azure's autoscaling restores this number of instances after a deletion. Null means no autoscaling. */
  autoscale: number | null
  /** What Azure Monitor reports of this autoscaling: the maximum of each profile. */
  autoscaleSetting?: { readonly enabled: boolean; readonly maxima: readonly number[] }
  readonly zones: readonly string[]
  zoneOfLastDeletion?: string | null
  /** The field `properties` in ARM's format, without the fields that only Azure can set. */
  properties: ArmFields
  /** Increases with each change of the VM size, the tags or the field `virtualMachineProfile`. */
  modelVersion: number
  etag: number
  /** Id of the next new instance. Azure never uses an id twice. */
  nextInstance: number
  readonly uniqueId: string
  readonly timeCreated: string
  /** Ids of the operations in progress. */
  readonly operations: string[]
  /** True if the last operation has failed. */
  failed: boolean
  /** State of the last rolling upgrade by Azure, or null if there was none. */
  rollingUpgrade: 'RollingForward' | 'Cancelled' | 'Completed' | 'Faulted' | null
  readonly node: ArmNode
}

/** Additional data of a VM that a scale set has created. */
export interface ArmInstance {
  /** Name of the scale set. */
  readonly scaleSet: string
  readonly id: number
  /**
   * - `member`: counts towards the capacity.
   * - `extra`: a spare in case another new instance fails. Azure deletes the spare soon.
   * - `leaving`: is being deleted, and no longer counts towards the capacity.
   */
  role: 'member' | 'extra' | 'leaving'
  /** Version of the model that Azure has applied to the instance. */
  modelVersion: number
  /** The field `virtualMachineProfile` of the model that Azure has applied to the instance. */
  profile: ArmFields
  /** Version of the image on the OS disk. */
  imageVersion: string
  protection: ArmProtection | null
}

export interface ArmProtection {
  readonly protectFromScaleIn: boolean
  readonly protectFromScaleSetActions: boolean
}

/** A change of one instance. Azure applies a new model in two steps: `upgradeInstance`, then `reimageInstance`. */
export type InstanceChange =
  | { readonly kind: 'upgradeInstance' | 'reimageInstance' }
  | {
      readonly kind: 'updateInstance'
      /** If `protection` is null, the protection does not change. If `tags` is null, the tags do not change. */
      readonly protection: ArmProtection | null
      readonly tags: Record<string, string> | null
    }

export interface ScaleSetChange {
  readonly kind: 'scaleSet'
  readonly act: 'update' | 'deleteInstances' | 'upgrade' | 'reimage' | 'power' | 'delete'
  /** Ids of the operations on single instances. The operation on the scale set ends after all of them. */
  readonly parts: string[]
}
