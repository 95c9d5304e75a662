import type { ArmSettings } from './arm-settings.ts'
import { type ArmAvailabilitySet, type ArmDisk, type ArmNamed, type ArmState, type ArmVm, keyOf } from './arm-state.ts'

/** Builds the response bodies of resources in ARM's format. */
export class ArmBodies {
  readonly #settings: ArmSettings
  readonly #state: ArmState

  constructor(settings: ArmSettings, state: ArmState) {
    this.#settings = settings
    this.#state = state
  }

  id(type: string, { resourceGroup, name }: ArmNamed): string {
    return `/subscriptions/${this.#settings.subscriptionId}/resourceGroups/${resourceGroup}/providers/Microsoft.Compute/${type}/${name}`
  }

  idOfVm(vm: ArmVm): string {
    if (vm.instance === null || vm.flexibleScaleSet !== null) return this.id('virtualMachines', vm)
    const { scaleSet, id } = vm.instance
    return `${this.id('virtualMachineScaleSets', { ...vm, name: scaleSet })}/virtualMachines/${id}`
  }

  vm(vm: ArmVm, withInstanceView: boolean): object {
    const scaleSet = vm.flexibleScaleSet
    const nic = (name: string, primary: boolean) => ({
      id: `/subscriptions/${this.#settings.subscriptionId}/resourceGroups/${vm.resourceGroup}/providers/Microsoft.Network/networkInterfaces/${name}`,
      properties: { primary },
    })
    return {
      name: vm.name,
      id: this.id('virtualMachines', vm),
      type: 'Microsoft.Compute/virtualMachines',
      location: this.#settings.location,
      tags: vm.tags,
      ...(vm.zone === null ? {} : { zones: [vm.zone] }),
      properties: {
        vmId: vm.vmId,
        hardwareProfile: { vmSize: vm.size },
        storageProfile: this.#storage(vm),
        osProfile: {
          computerName: vm.computerName,
          adminUsername: 'azureuser',
          linuxConfiguration: { disablePasswordAuthentication: true, provisionVMAgent: true },
          secrets: [],
          allowExtensionOperations: true,
          requireGuestProvisionSignal: true,
        },
        networkProfile: { networkInterfaces: vm.networkInterfaces.map((name, at) => nic(name, at === 0)) },
        ...(vm.placementGroup === null ? {} : { proximityPlacementGroup: { id: vm.placementGroup } }),
        ...(vm.availabilitySet === null ? {} : { availabilitySet: { id: vm.availabilitySet } }),
        ...(vm.hostGroup === null ? {} : { hostGroup: { id: vm.hostGroup } }),
        ...(scaleSet === null
          ? {}
          : { virtualMachineScaleSet: { id: this.id('virtualMachineScaleSets', { ...vm, name: scaleSet }) } }),
        ...(vm.priority === 'Regular' ? {} : { priority: vm.priority }),
        provisioningState: vm.provisioningState,
        timeCreated: vm.timeCreated,
        ...(withInstanceView ? { instanceView: this.instanceView(vm) } : {}),
      },
      etag: `"${vm.etag}"`,
    }
  }

  /**
   * Builds the VM's instance view, Azure's report about the current state. It contains data from the guest agent only
   * while the VM runs.
   */
  instanceView(vm: ArmVm): object {
    const disks = [vm.osDisk, ...vm.dataDisks].map((key) => ({
      name: this.#state.disks[key]?.name ?? key,
      statuses: [status('ProvisioningState/succeeded', 'Provisioning succeeded', vm.timeCreated)],
    }))
    const agent = {
      computerName: vm.computerName,
      osName: 'debian',
      osVersion: '13',
      vmAgent: {
        vmAgentVersion: '2.9.1.1',
        statuses: [status('ProvisioningState/succeeded', 'Ready', vm.timeCreated, 'Guest Agent is running')],
        extensionHandlers: [],
      },
    }
    return {
      ...(vm.power === 'running' ? agent : {}),
      disks,
      hyperVGeneration: vm.generation,
      statuses: [
        provisioningStatus(vm),
        { code: `PowerState/${vm.power}`, level: 'Info', displayStatus: `VM ${vm.power}` },
      ],
    }
  }

  disk(disk: ArmDisk): object {
    const vm = disk.vm === null ? undefined : this.#state.vms[disk.vm]
    const state = vm === undefined ? 'Unattached' : vm.power === 'deallocated' ? 'Reserved' : 'Attached'
    return {
      name: disk.name,
      id: this.id('disks', disk),
      type: 'Microsoft.Compute/disks',
      location: this.#settings.location,
      tags: {},
      ...(vm === undefined ? {} : { managedBy: this.idOfVm(vm) }),
      sku: { name: disk.sku, tier: disk.sku.split('_')[0] },
      properties: {
        ...(disk.os ? { osType: 'Linux', hyperVGeneration: disk.generation } : {}),
        creationData: { createOption: disk.os ? 'FromImage' : 'Empty' },
        diskSizeGB: disk.sizeGiB,
        diskIOPSReadWrite: 500,
        diskMBpsReadWrite: 60,
        encryption: { type: 'EncryptionAtRestWithPlatformKey' },
        timeCreated: disk.timeCreated,
        provisioningState: disk.provisioningState,
        diskState: state,
        diskSizeBytes: disk.sizeGiB * 1024 ** 3,
        uniqueId: disk.uniqueId,
      },
    }
  }

  /** Builds ARM's immediate response to a disk update: only a few fields, with the requested size. */
  acceptedDisk(disk: ArmDisk, sizeGiB: number): object {
    return {
      name: disk.name,
      id: this.id('disks', disk),
      type: 'Microsoft.Compute/disks',
      location: this.#settings.location,
      sku: { name: disk.sku },
      properties: {
        creationData: { createOption: disk.os ? 'FromImage' : 'Empty' },
        diskSizeGB: sizeGiB,
        provisioningState: 'Updating',
        isArmResource: true,
      },
    }
  }

  named(type: string, resource: ArmNamed, properties: object): object {
    const { location } = this.#settings
    return {
      name: resource.name,
      id: this.id(type, resource),
      type: `Microsoft.Compute/${type}`,
      location,
      properties,
    }
  }

  availabilitySet(set: ArmAvailabilitySet): object {
    const id = this.id('availabilitySets', set).toLowerCase()
    const members = Object.values(this.#state.vms).filter((vm) => vm.availabilitySet?.toLowerCase() === id)
    return this.named('availabilitySets', set, {
      platformUpdateDomainCount: 5,
      platformFaultDomainCount: 2,
      virtualMachines: members.map((vm) => ({ id: this.id('virtualMachines', vm) })),
      ...(set.placementGroup === null ? {} : { proximityPlacementGroup: { id: set.placementGroup } }),
    })
  }

  /** Builds the storage profile of a VM. Like ARM, omits the size and type of the disks while the VM is deallocated. */
  #storage(vm: ArmVm): object {
    const off = vm.power === 'deallocated'
    const managed = (disk: ArmDisk) => ({
      ...(off ? {} : { storageAccountType: disk.sku }),
      // In the disk ids of a VM, ARM writes the resource group in upper case.
      id: this.id('disks', { ...disk, resourceGroup: disk.resourceGroup.toUpperCase() }),
    })
    const disk = (key: string) => {
      const found = this.#state.disks[key]
      if (found === undefined) throw new Error(`no disk ${key}`)
      return found
    }
    const os = disk(vm.osDisk)
    const common = { createOption: 'FromImage', caching: vm.ephemeral ? 'ReadOnly' : 'ReadWrite' }
    return {
      imageReference: imageOf(vm),
      osDisk: {
        osType: vm.osType ?? 'Linux',
        name: os.name,
        ...common,
        ...(vm.ephemeral ? { diffDiskSettings: { option: 'Local', placement: 'CacheDisk' } } : {}),
        managedDisk: managed(os),
        deleteOption: 'Detach',
        ...(off ? {} : { diskSizeGB: os.sizeGiB }),
      },
      dataDisks: vm.dataDisks.map((key, lun) => ({
        lun,
        name: disk(key).name,
        createOption: 'Attach',
        caching: 'None',
        managedDisk: managed(disk(key)),
        ...(off ? {} : { diskSizeGB: disk(key).sizeGiB }),
        toBeDetached: false,
      })),
      ...(vm.diskController === 'SCSI' ? {} : { diskControllerType: vm.diskController }),
    }
  }
}

/** Converts an Azure resource id into a key of `ArmState`. Returns null if the resource is not of the type `type`. */
export function keyOfId(id: string, type: string): string | null {
  const match = /\/resourcegroups\/([^/]+)\/providers\/microsoft\.compute\/([^/]+)\/([^/]+)$/i.exec(id)
  const [, group = '', kind = '', name = ''] = match ?? []
  return kind.toLowerCase() === type.toLowerCase() ? keyOf(group, name) : null
}

function imageOf({ instance }: ArmVm): object {
  if (instance === null)
    return { publisher: 'Debian', offer: 'debian-13', sku: '13', version: 'latest', exactVersion: '13.0.1' }
  const { storageProfile } = instance.profile as { storageProfile?: { imageReference?: object } }
  return { ...storageProfile?.imageReference, exactVersion: instance.imageVersion }
}

function provisioningStatus(vm: ArmVm): object {
  const time = vm.timeCreated
  if (vm.failure !== null) {
    const code = `ProvisioningState/failed/${vm.failure}`
    return { ...status(code, 'Provisioning failed', time), level: 'Error' }
  }
  const state = vm.provisioningState.toLowerCase()
  return status(`ProvisioningState/${state}`, state === 'updating' ? 'Updating' : `Provisioning ${state}`, time)
}

function status(code: string, displayStatus: string, time: string, message?: string): object {
  return { code, level: 'Info', displayStatus, ...(message === undefined ? {} : { message }), time }
}
