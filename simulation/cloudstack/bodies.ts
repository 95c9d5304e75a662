import { createHash } from 'node:crypto'
import type { SimulatedMachine, SimulatedOffering } from '../cloud/cloud-state.ts'

const STATES = { running: 'Running', stopped: 'Stopped', starting: 'Starting', stopping: 'Stopping' } as const
const GIB = 1024 ** 3

/** Returns the UUID of an object. The same kind and name always result in the same UUID. */
export function uuidOf(kind: string, name: string): string {
  const hex = createHash('sha1').update(`${kind} ${name}`).digest('hex')
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20, 32)}`
}

export function vmBody(machine: SimulatedMachine, offering: SimulatedOffering | undefined, job: string | null): object {
  const { name, power, affinityGroups, runsKubelet } = machine
  return {
    ...{
      id: uuidOf('vm', machine.id),
      name,
      displayname: name,
      state: STATES[power],
      instancename: `i-2-${machine.id}`,
    },
    ...{ hypervisor: 'KVM', account: 'admin', haenable: false, isdynamicallyscalable: false },
    ...{ serviceofferingid: uuidOf('offering', machine.offering), serviceofferingname: machine.offering },
    ...{ cpunumber: offering?.cpu, memory: offering?.memoryMiB },
    affinitygroup: affinityGroups.map(({ name: group, explicitDedication }) => groupBody(group, explicitDedication)),
    ...(runsKubelet ? { nic: [{ ipaddress: machine.ip, isdefault: true }] } : {}),
    ...(job === null ? {} : { jobid: job, jobstatus: 0 }),
  }
}

export function groupBody(name: string, explicitDedication: boolean): object {
  return {
    id: uuidOf('group', name),
    name,
    account: 'admin',
    type: explicitDedication ? 'ExplicitDedication' : 'host anti-affinity',
  }
}

export function volumeBody({ id, rootDiskGiB, rootDiskFixed, power }: SimulatedMachine): object {
  return {
    ...{ id: uuidOf('volume', id), name: `ROOT-${id}`, type: 'ROOT', state: 'Ready', size: rootDiskGiB * GIB },
    ...{ virtualmachineid: uuidOf('vm', id), vmstate: STATES[power] },
    diskofferingid: uuidOf('disk', rootDiskFixed === null ? 'any' : 'fixed'),
  }
}

export function offeringBody({ name, cpu, memoryMiB }: SimulatedOffering): object {
  return {
    ...{ id: uuidOf('offering', name), name, displaytext: name, cpunumber: cpu, memory: memoryMiB, rootdisksize: 0 },
    ...{ storagetype: 'shared', iscustomized: false, diskofferingstrictness: false, dynamicscalingenabled: true },
  }
}

export const DISK_OFFERINGS = ['any', 'fixed'].map((name) => ({
  ...{ id: uuidOf('disk', name), name, disksize: 0, iscustomized: true },
  disksizestrictness: name === 'fixed',
}))

export function clusterBody(name: string, machines: readonly SimulatedMachine[], state: string, isScaling: boolean) {
  const vms = machines.map(({ id, name: vm, type, power, ip }) => ({
    ...{ id: uuidOf('vm', id), name: vm, displayname: vm, state: STATES[power], affinitygroup: [] },
    ...{ isetcdnode: type === 'etcd', isexternalnode: false, nic: [{ ipaddress: ip, isdefault: true }] },
  }))
  return {
    ...{ id: uuidOf('cluster', name), name, description: name, state },
    ...{ account: 'admin', domainid: uuidOf('domain', 'ROOT'), zoneid: uuidOf('zone', 'first') },
    // CloudStack does not update this VM size when noderoll changes the size of a VM.
    serviceofferingname: 'small',
    ...{ size: machines.filter(({ type }) => type === 'worker').length, autoscalingenabled: isScaling },
    ...{ controlnodes: machines.filter(({ type }) => type === 'control').length, virtualmachines: vms },
  }
}
