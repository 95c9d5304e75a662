import type { ArmBodies } from '../arm-bodies.ts'
import { fieldsOf } from '../arm-rules.ts'
import type { ArmSettings } from '../arm-settings.ts'
import { type ArmState, type ArmVm, keyOf } from '../arm-state.ts'
import { type InstanceVm, instancesOf } from './instances.ts'
import { merged } from './scale-set-model.ts'
import { capacityShownBy } from './scale-set-operations.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

const TYPE = 'virtualMachineScaleSets'
/** Azure never returns these fields. */
const SECRETS = { virtualMachineProfile: { osProfile: { adminPassword: null, customData: null } } }
const SUCCEEDED = { code: 'ProvisioningState/succeeded', level: 'Info', displayStatus: 'Provisioning succeeded' }

/** Builds the response bodies of scale sets and their instances in ARM's format. */
export class ScaleSetBodies {
  readonly #settings: ArmSettings
  readonly #state: ArmState
  readonly #bodies: ArmBodies

  constructor(settings: ArmSettings, state: ArmState, bodies: ArmBodies) {
    this.#settings = settings
    this.#state = state
    this.#bodies = bodies
  }

  scaleSet(set: ArmScaleSet): object {
    const { tags, size, zones, properties, uniqueId, timeCreated } = set
    return {
      ...this.#bodies.named(TYPE, set, {
        ...merged(properties, 'virtualMachineProfile' in properties ? SECRETS : {}),
        provisioningState: this.#provisioningState(set),
        ...{ uniqueId, timeCreated },
      }),
      tags,
      sku: { name: size, tier: 'Standard', capacity: this.#capacity(set) },
      ...(zones.length === 0 ? {} : { zones }),
      etag: `"${set.etag}"`,
    }
  }

  /** Builds the instance view of a scale set: only the number of instances in each state. */
  scaleSetView(set: ArmScaleSet): object {
    const codes = instancesOf(this.#state, set).map((vm) => `ProvisioningState/${vm.provisioningState.toLowerCase()}`)
    const statusesSummary = [...new Set(codes)].map((code) => ({
      code,
      count: codes.filter((one) => one === code).length,
    }))
    return { virtualMachine: { statusesSummary }, statuses: [{ ...SUCCEEDED, time: set.timeCreated }] }
  }

  instance(vm: InstanceVm, withView: boolean): object {
    const { instance } = vm
    const { scaleSet, modelVersion, profile, protection } = instance
    const id = this.#bodies.idOfVm(vm)
    const set = this.#state.scaleSets[keyOf(vm.resourceGroup, scaleSet)]
    const { properties, ...common } = fieldsOf(this.#bodies.vm(vm, false))
    return {
      ...common,
      // An instance shows the tags of its scale set, and keeps none of its own (vmss-vm-etag-2025.json).
      tags: set?.tags,
      ...{ id, type: `Microsoft.Compute/${TYPE}/virtualMachines`, instanceId: String(instance.id) },
      sku: { name: vm.size, tier: 'Standard' },
      properties: {
        latestModelApplied: modelVersion === set?.modelVersion,
        modelDefinitionApplied: 'VirtualMachineScaleSet',
        networkProfileConfiguration: profile.networkProfile,
        ...fieldsOf(properties),
        networkProfile: { networkInterfaces: [{ id: `${id}/networkInterfaces/${scaleSet}-nic` }] },
        ...(protection === null ? {} : { protectionPolicy: protection }),
        ...(withView ? { instanceView: this.instanceView(vm) } : {}),
      },
    }
  }

  instanceView(vm: InstanceVm): object {
    const domain = vm.instance.id % 5
    return {
      placementGroupId: this.#state.scaleSets[keyOf(vm.resourceGroup, vm.instance.scaleSet)]?.uniqueId,
      platformUpdateDomain: domain,
      platformFaultDomain: domain,
      ...this.#bodies.instanceView(vm),
    }
  }

  rollingUpgrade(set: ArmScaleSet): object {
    const { rollingUpgrade, timeCreated } = set
    const running = rollingUpgrade === 'RollingForward'
    const count = instancesOf(this.#state, set).length
    return {
      type: `Microsoft.Compute/${TYPE}/rollingUpgrades`,
      location: this.#settings.location,
      properties: {
        policy: {
          ...{ maxBatchInstancePercent: 20, maxUnhealthyInstancePercent: 20, maxUnhealthyUpgradedInstancePercent: 20 },
          pauseTimeBetweenBatches: 'PT0S',
        },
        runningStatus: {
          ...{ code: rollingUpgrade, startTime: timeCreated },
          ...{ lastAction: rollingUpgrade === 'Cancelled' ? 'Cancel' : 'Start', lastActionTime: timeCreated },
        },
        progress: {
          ...{ successfulInstanceCount: running ? 0 : count, failedInstanceCount: 0 },
          ...{ inProgressInstanceCount: running ? 1 : 0, pendingInstanceCount: running ? count - 1 : 0 },
        },
      },
    }
  }

  #capacity(set: ArmScaleSet): number {
    const isAttached = (vm: ArmVm) =>
      vm.instance === null && keyOf(vm.resourceGroup, vm.flexibleScaleSet ?? '') === keyOf(set.resourceGroup, set.name)
    return capacityShownBy(set) + Object.values(this.#state.vms).filter(isAttached).length
  }

  #provisioningState({ operations, failed }: ArmScaleSet): string {
    const acts = operations.map((id) => this.#state.operations[id]?.change)
    if (acts.some((change) => change?.kind === 'scaleSet' && change.act === 'delete')) return 'Deleting'
    return operations.length > 0 ? 'Updating' : failed ? 'Failed' : 'Succeeded'
  }
}
