import type { AffinityGroup, Machine, MachineType, PowerState } from '../../core/model/machine.ts'
import type { CksCluster, Group, Vm } from './schema.ts'

const POWERS: Readonly<Record<string, PowerState>> = {
  running: 'running',
  migrating: 'running',
  starting: 'starting',
  stopping: 'stopping',
  stopped: 'stopped',
  shutdown: 'stopped',
}
const CHANGING = new Set(['starting', 'stopping', 'migrating', 'expunging'])

/** `rest` contains the data that CloudStack's VM object does not contain. */
export function toMachine(
  vm: Vm,
  rest: Pick<Machine, 'providerId' | 'offering' | 'externalEtcd' | 'rootDiskGiB' | 'rootDiskFixed'>,
): Machine {
  const state = vm.state.toLowerCase()
  // CloudStack can report the new state of a VM before the job that changes the VM has ended.
  const isBusy = CHANGING.has(state) || (vm.jobid != null && vm.jobstatus === 0)
  return {
    id: vm.id,
    name: vm.name.toLowerCase(),
    ...rest,
    power: POWERS[state] ?? 'unknown',
    operation: isBusy ? state : null,
    ...(vm.serviceofferingid ? { offeringId: vm.serviceofferingid } : {}),
    affinityGroups: (vm.affinitygroup ?? []).map(toGroup),
    cpu: vm.cpunumber ?? null,
    memoryMiB: vm.memory ?? null,
  }
}

export function toGroup({ name, type }: Group): AffinityGroup {
  return { name, explicitDedication: type === 'ExplicitDedication' }
}

type ClusterVm = NonNullable<CksCluster['virtualmachines']>[number]

/** Returns the type of a VM from its flags or its name, or null if they do not show the type. */
export function typeOf({ name, isetcdnode, isexternalnode }: ClusterVm): MachineType | null {
  if (isetcdnode) return 'etcd'
  if (isexternalnode) return 'worker'
  // Only the end of the name shows the type. The name of the cluster, before it, can contain the same words.
  const [, word] = /-(control|node)(?:-\d+)?-[0-9a-f]+$/.exec(name ?? '') ?? []
  if (word === undefined) return null
  return word === 'control' ? 'control' : 'worker'
}

/** Returns the VMs that run only etcd, with their private IP addresses. */
export function etcdVmsOf({ virtualmachines }: CksCluster): { name: string; ip: string | null }[] {
  return (virtualmachines ?? [])
    .filter(({ isetcdnode }) => isetcdnode)
    .map(({ id, name, nic }) => ({
      name: name?.toLowerCase() ?? id,
      ip: nic?.find(({ isdefault }) => isdefault)?.ipaddress ?? null,
    }))
}
