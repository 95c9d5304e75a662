import { randomUUID } from 'node:crypto'
import type { ArmNode } from '../arm-node.ts'
import { merged } from './scale-set-model.ts'
import type { ArmFields, ArmScaleSet } from './scale-set-state.ts'

/** An image from the marketplace, or from a gallery (`id`). A gallery id ends with `/versions/<version>`. */
export type ArmImage =
  | { readonly publisher: string; readonly offer: string; readonly sku: string; readonly version: string }
  | { readonly id: string }

/** Settings of the machines that a scale set creates. */
export interface InstanceModel {
  readonly size: string
  readonly image: ArmImage
  readonly osDiskGiB: number
  readonly tags: Readonly<Record<string, string>>
  /** Additional settings, in the format of ARM's field `properties`. */
  readonly properties: ArmFields
}

/**
 * Settings of a new scale set. By default, it has the upgrade policy Manual and 64 GiB OS disks, and is in no
 * availability zone.
 */
export interface NewScaleSet extends Partial<InstanceModel> {
  readonly name: string
  readonly resourceGroup: string
  readonly size: string
  readonly capacity: number
  readonly zones?: readonly string[]
  /** Null: the scale set has no upgrade policy. */
  readonly upgradePolicy?: 'Manual' | 'Automatic' | 'Rolling' | null
  /** True if Azure creates extra instances, and deletes them when enough instances are running. */
  readonly overprovision?: boolean
  /** First part of the computer names. Default: the name of the scale set. */
  readonly computerNamePrefix?: string
  readonly orchestrationMode?: 'Uniform' | 'Flexible'
  readonly node?: Pick<ArmNode, 'cluster'> & Partial<ArmNode>
}

const DEBIAN: ArmImage = { publisher: 'Debian', offer: 'debian-13', sku: '13', version: '13.0.1' }

/** Builds a scale set without instances. */
export function newScaleSet(wanted: NewScaleSet): ArmScaleSet {
  const { name, resourceGroup, size, capacity, upgradePolicy = 'Manual', overprovision = false, node } = wanted
  const { computerNamePrefix = name, orchestrationMode = 'Uniform' } = wanted
  const defaults = {
    singlePlacementGroup: false,
    orchestrationMode,
    ...(upgradePolicy === null ? {} : { upgradePolicy: { mode: upgradePolicy } }),
    virtualMachineProfile: {
      osProfile: {
        computerNamePrefix,
        adminUsername: 'azureuser',
        linuxConfiguration: { disablePasswordAuthentication: true, provisionVMAgent: true },
        secrets: [],
        allowExtensionOperations: true,
        requireGuestProvisionSignal: true,
      },
      storageProfile: {
        osDisk: {
          ...{ osType: 'Linux', createOption: 'FromImage', caching: 'ReadWrite' },
          managedDisk: { storageAccountType: 'StandardSSD_LRS' },
        },
      },
      networkProfile: {
        networkInterfaceConfigurations: [
          { name: `${name}-nic`, properties: { primary: true, ipConfigurations: [{ name: 'ipconfig1' }] } },
        ],
      },
    },
    ...(orchestrationMode === 'Flexible'
      ? { platformFaultDomainCount: 1 }
      : { overprovision, doNotRunExtensionsOnOverprovisionedVMs: false }),
  }
  const model = modelProperties({ image: DEBIAN, osDiskGiB: 64, ...wanted })
  return {
    ...{ resourceGroup, name, size, capacity, tags: { ...wanted.tags }, zones: wanted.zones ?? [] },
    properties: merged(defaults, model),
    ...{ staleCapacity: null, autoscale: null, rollingUpgrade: null },
    ...{ modelVersion: 1, etag: 1, nextInstance: 0, operations: [], failed: false },
    uniqueId: randomUUID(),
    timeCreated: new Date().toISOString(),
    node: { cluster: '', type: 'worker', labels: {}, taints: [], etcdMember: false, ...node },
  }
}

/** Converts the settings of the machines to the field `properties` of ARM. */
export function modelProperties({ image, osDiskGiB, properties = {} }: Partial<InstanceModel>): ArmFields {
  const storageProfile = {
    ...(image === undefined ? {} : { imageReference: image }),
    ...(osDiskGiB === undefined ? {} : { osDisk: { diskSizeGB: osDiskGiB } }),
  }
  return merged({ virtualMachineProfile: { storageProfile } }, properties)
}
