import type { ArmNode } from './arm-node.ts'
import type { ArmInstance, ArmScaleSet, InstanceChange, ScaleSetChange } from './scale-sets/scale-set-state.ts'

/**
 * The complete state of the ARM simulator. Tests can read and change it directly. The keys of `operations` are
 * operation ids. `keyOfVm` builds the keys of `vms`. `keyOf` builds the keys of the other records.
 */
export interface ArmState {
  readonly resourceGroups: string[]
  readonly vms: Record<string, ArmVm>
  readonly disks: Record<string, ArmDisk>
  readonly placementGroups: Record<string, ArmPlacementGroup>
  readonly availabilitySets: Record<string, ArmAvailabilitySet>
  /** Groups of dedicated hosts. */
  readonly hostGroups: Record<string, ArmNamed>
  readonly scaleSets: Record<string, ArmScaleSet>
  readonly operations: Record<string, ArmOperation>
}

export interface ArmNamed {
  readonly resourceGroup: string
  readonly name: string
}

export type ArmPower = 'running' | 'starting' | 'stopping' | 'stopped' | 'deallocating' | 'deallocated'

export interface ArmVm extends ArmNamed {
  readonly computerName: string
  readonly vmId: string
  readonly zone: string | null
  readonly priority: 'Regular' | 'Spot'
  tags: Record<string, string>
  size: string
  power: ArmPower
  provisioningState: 'Creating' | 'Updating' | 'Succeeded' | 'Failed' | 'Deleting'
  /**
   * Error code of the last change, or null if the last change succeeded. ARM shows the code as
   * `ProvisioningState/failed/<code>`.
   */
  failure: string | null
  etag: number
  /** `osDisk` and `dataDisks` contain keys of `ArmState.disks`. */
  readonly osDisk: string
  readonly dataDisks: string[]
  readonly ephemeral: boolean
  readonly generation: 'V1' | 'V2'
  readonly diskController: 'SCSI' | 'NVMe'
  /** Default: Linux. */
  readonly osType?: 'Linux' | 'Windows'
  readonly networkInterfaces: string[]
  /** `placementGroup`, `availabilitySet` and `hostGroup` are Azure resource ids. */
  placementGroup: string | null
  readonly availabilitySet: string | null
  readonly hostGroup: string | null
  /** Name of the VM's scale set with Flexible orchestration, or null. */
  readonly flexibleScaleSet: string | null
  /** Null if no scale set has created the VM. */
  readonly instance: ArmInstance | null
  /** Id of the operation in progress, or null. */
  operation: string | null
  /** Time of the last start, in milliseconds since 1970. Null while the VM is off. */
  upSince: number | null
  readonly timeCreated: string
  readonly node: ArmNode
}

export interface ArmDisk extends ArmNamed {
  sizeGiB: number
  /** Storage type, for example `Premium_LRS`. */
  readonly sku: string
  readonly os: boolean
  readonly generation: 'V1' | 'V2'
  /** Key of the VM that uses the disk, or null if the disk is not attached. */
  vm: string | null
  provisioningState: 'Succeeded' | 'Updating'
  readonly uniqueId: string
  readonly timeCreated: string
}

export interface ArmPlacementGroup extends ArmNamed {
  /** VM sizes for which the placement group is intended. An empty list means any size. */
  readonly intentSizes: readonly string[]
}

export interface ArmAvailabilitySet extends ArmNamed {
  readonly placementGroup: string | null
  /** VM sizes that ARM lists as available for this availability set. */
  readonly sizes: readonly string[]
}

export interface ArmError {
  readonly code: string
  readonly message: string
  readonly target?: string
  readonly details?: readonly ArmError[]
  readonly innererror?: { readonly internalErrorCode: string }
}

export type ArmChange =
  | {
      readonly kind: 'deallocate' | 'powerOff' | 'start' | 'restart' | 'createVm' | 'createDisk'
    }
  /** Azure announces the deletion to the VM, and deletes the VM `noticeMs` milliseconds later. */
  | { readonly kind: 'deleteVm'; readonly noticeMs?: number }
  | {
      readonly kind: 'updateVm'
      readonly size: string | null
      /** If undefined, the placement group does not change. If null, the VM is removed from its placement group. */
      readonly placementGroup?: string | null
    }
  | { readonly kind: 'updateDisk'; readonly sizeGiB: number }
  | { readonly kind: 'deleteDisk' }
  | InstanceChange
  | ScaleSetChange

export interface ArmOperation {
  readonly id: string
  readonly change: ArmChange
  /** Key of the VM, disk or scale set that the operation changes. */
  readonly on: string
  readonly startedAt: number
  /** Planned end of the operation. Null if the operation never ends by itself. */
  endsAt: number | null
  endedAt: number | null
  readonly status: 'Succeeded' | 'Failed' | 'Canceled'
  readonly error: ArmError | null
  /** False if the operation does not change the VM or disk, for example because the operation fails. */
  readonly effective: boolean
  /** True if a read of the operation returns 404, although the operation continues. */
  readonly forgotten: boolean
  /** Number of the request that started the operation, as in `ArmRequest.number`. */
  readonly request: number
  readonly powerBefore: ArmPower | null
  polls: number
}

/** Builds a key in lower case, because ids in ARM are not case-sensitive. */
export function keyOf(resourceGroup: string, name: string): string {
  return `${resourceGroup}/${name}`.toLowerCase()
}

/** Builds the key of a VM. For an instance, the key contains the scale set and the id, such as `rg/workers/3`. */
export function keyOfVm({ resourceGroup, name, instance }: ArmVm): string {
  return keyOf(resourceGroup, instance === null ? name : `${instance.scaleSet}/${instance.id}`)
}

export function emptyState(): ArmState {
  return {
    resourceGroups: [],
    vms: {},
    disks: {},
    placementGroups: {},
    availabilitySets: {},
    hostGroups: {},
    scaleSets: {},
    operations: {},
  }
}
