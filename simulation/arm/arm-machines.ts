import type { SimulatedCloud } from '../cloud/cloud.ts'
import type { SimulatedMachine, SimulatedPower } from '../cloud/cloud-state.ts'
import { newMachine } from '../cloud/new-machine.ts'
import { type ArmPower, type ArmState, type ArmVm, keyOfVm } from './arm-state.ts'

const POWERS: Readonly<Record<ArmPower, SimulatedPower>> = {
  running: 'running',
  starting: 'starting',
  stopping: 'stopping',
  stopped: 'stopped',
  deallocating: 'stopping',
  deallocated: 'stopped',
}

/**
 * Creates and updates a simulated machine for each VM of a Kubernetes cluster. The simulated kubelets, etcd members and
 * API servers run on these machines.
 */
export class ArmMachines {
  readonly #nodes: SimulatedCloud
  readonly #machines = new Map<string, SimulatedMachine>()
  #count = 0

  constructor(nodes: SimulatedCloud) {
    this.#nodes = nodes
  }

  /** Updates the simulated machine after its VM was created, changed or deleted. */
  follow(state: ArmState, key: string, providerId: string): void {
    const vm = state.vms[key]
    const known = this.#machines.get(key)
    if (vm === undefined) {
      if (known !== undefined) this.#nodes.removeMachine(known.id)
      this.#machines.delete(key)
      return
    }
    if (vm.node.cluster === '') return
    const machine = known ?? this.#add(vm, key, providerId)
    machine.offering = vm.size
    machine.rootDiskGiB = state.disks[vm.osDisk]?.sizeGiB ?? machine.rootDiskGiB
    machine.power = POWERS[vm.power]
    machine.operation = vm.operation
    machine.upSince = vm.upSince
    if (vm.power === 'running') machine.placement = vm.placementGroup === null ? [] : [vm.placementGroup]
    this.#nodes.machineChanges.emit(machine)
  }

  machine(vm: ArmVm): SimulatedMachine | undefined {
    return this.#machines.get(keyOfVm(vm))
  }

  #add(vm: ArmVm, key: string, providerId: string): SimulatedMachine {
    const { cluster, type, labels, taints, etcdMember } = vm.node
    const { state } = this.#nodes
    state.clusters[cluster] ??= {
      name: cluster,
      operation: null,
      etcdLeader: null,
      etcdTerm: 1,
      etcdIndex: 10_000,
    }
    const name = vm.computerName.toLowerCase()
    this.#count += 1
    const made = newMachine(
      { cluster, name, type, offering: vm.size, nodeLabels: labels, nodeTaints: taints, etcdMember },
      this.#count,
      state,
    )
    const machine = {
      ...made,
      id: vm.name,
      providerId: vm.node.providerId ?? providerId,
      systemUuid: systemUuidOf(vm),
      nodeEndsWithMachine: vm.instance !== null,
    }
    state.machines[machine.id] = machine
    this.#machines.set(key, machine)
    return machine
  }
}

/** Source: `convert_system_uuid_to_vm_id` in cloud-init's `sources/azure/identity.py`. */
function systemUuidOf({ vmId, generation }: ArmVm): string {
  return generation === 'V2' ? vmId : vmId.replace(/^(..)(..)(..)(..)-(..)(..)-(..)(..)/, '$4$3$2$1-$6$5-$8$7')
}
