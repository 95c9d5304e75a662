// Pure decisions: what would fail after the stop of a VM, hang in it, or lose data.
import type { Assessment, ProgramChange } from '../../ports/program.ts'
import { all, has, textAt } from '../xml.ts'
import { typeOf } from './soap.ts'
import { devicesOf, rootDiskOf, type Vm } from './vm.ts'

/** The further properties of a VM that its assessment needs. */
export const DETAILS: readonly string[] = [
  ...['guest.toolsRunningStatus', 'rootSnapshot', 'disabledMethod', 'runtime.host', 'config.flags'],
  ...['config.cpuAllocation', 'config.memoryAllocation', 'config.memoryReservationLockedToMax'],
]

export interface Host {
  readonly name: string
  readonly threads: number
  readonly cpuMhz: number
  readonly memoryMiB: number
  readonly entersMaintenance: boolean
}

export interface Surroundings {
  /** Null if the user may not see it. */
  readonly host: Host | null
  /** On the datastore of the root disk. Null if that disk does not grow, or if the user may not see the datastore. */
  readonly freeGiB: number | null
  readonly missingRights: readonly string[]
}

type Reasons = Generator<string>

export function assess(vm: Vm, change: ProgramChange, { host, freeGiB, missingRights }: Surroundings): Assessment {
  const reasons = [
    ...missingRights.map((right) => `cannot change, because the user lacks ${right}; grant it (docs/vsphere.md)`),
    ...(vm.machine.power === 'running' ? [...shutdownRefusals(vm), ...dataRefusals(vm)] : []),
    ...sizeRefusals(vm, change),
    ...(host ? hostRefusals(vm, change, host) : []),
    ...(change.rootDiskGiB ? diskRefusals(vm, change.rootDiskGiB, freeGiB) : []),
  ]
  const unchecked =
    'noderoll could not check whether the hosts can start the VMs; give the user the role ReadOnly on each host (docs/vsphere.md)'
  return { refusals: reasons.map((reason) => `the VM ${vm.machine.name} ${reason}`), warnings: host ? [] : [unchecked] }
}

export function rightsOnVm({ machine }: Vm, { cpu, memoryMiB, rootDiskGiB }: ProgramChange): string[] {
  const rights = ['Interact.PowerOff', 'Interact.PowerOn']
  if (cpu && cpu !== machine.cpu) rights.push('Config.CPUCount')
  if (memoryMiB && memoryMiB !== machine.memoryMiB) rights.push('Config.Memory')
  if (rootDiskGiB) rights.push('Config.DiskExtend', 'Config.EditDevice')
  return rights.map((right) => `VirtualMachine.${right}`)
}

function* shutdownRefusals({ values }: Vm): Reasons {
  if (!/^guestTools(Running|ExecutingScripts)$/.test(values['guest.toolsRunningStatus']?.textContent ?? ''))
    yield 'cannot shut down, because VMware Tools do not run; install and start open-vm-tools in the guest. If the guest hangs, power the VM off yourself'
}

/** The stop asks this again. */
export function* dataRefusals(vm: Vm): Reasons {
  if (devicesOf(vm, 'VirtualDisk').some((disk) => textAt(disk, 'backing/diskMode')?.endsWith('nonpersistent')))
    yield 'has a nonpersistent disk, which loses its changes in a stop; make that disk persistent, or skip this node'
  const atPowerOff = textAt(vm.values['config.flags'], 'snapshotPowerOffBehavior')
  if (has(vm.values.rootSnapshot, '*') && (atPowerOff === 'revert' || atPowerOff === 'prompt'))
    yield `can return to a snapshot when it stops (snapshotPowerOffBehavior is ${atPowerOff}); delete its snapshots`
}

function* sizeRefusals(vm: Vm, { cpu, memoryMiB, rootDiskGiB }: ProgramChange): Reasons {
  const { 'config.hardware': hardware, 'config.memoryAllocation': memory, disabledMethod } = vm.values
  // A task also disables methods, but only until its end.
  const isLocked = !vm.machine.busy && all(disabledMethod, '*').some((one) => one.textContent === 'ReconfigVM_Task')
  if (isLocked && (cpu || rootDiskGiB))
    yield 'has settings that another product has locked; resize it with that product'
  if (!cpu || !memoryMiB) return

  const cores = Number(textAt(hardware, 'numCoresPerSocket')) || 1
  if (cpu % cores !== 0 && textAt(hardware, 'autoCoresPerSocket') !== 'true')
    yield `has ${cores} cores per socket, so it cannot have ${cpu} CPUs; choose a multiple of ${cores}`
  if (memoryMiB % 4 !== 0) yield `cannot have ${memoryMiB} MiB of memory; choose a multiple of 4 MiB`

  const grows = memoryMiB > vm.machine.memoryMiB
  const limitMiB = Number(textAt(memory, 'limit'))
  if (grows && limitMiB > 0 && memoryMiB > limitMiB)
    yield `has a memory limit of ${limitMiB} MiB, so its host would swap the rest; raise or remove that limit`
  const reservationFollows = vm.values['config.memoryReservationLockedToMax']?.textContent === 'true'
  if (reservationFollows) return
  const reservedMiB = Number(textAt(memory, 'reservation'))
  if (memoryMiB < reservedMiB)
    yield `reserves ${reservedMiB} MiB, which is more than its new memory; lower that reservation`
  if (grows && devicesOf(vm, 'VirtualPCIPassthrough', 'VirtualSriovEthernetCard').length > 0)
    yield 'has a passthrough device, so it starts only if all its memory is reserved; turn on "Reserve all guest memory"'
}

function* hostRefusals({ values }: Vm, { cpu, memoryMiB }: ProgramChange, host: Host): Reasons {
  if (host.entersMaintenance) yield `would not start on ${host.name}, which enters maintenance mode; move the VM first`
  if (!cpu || !memoryMiB) return
  if (cpu > host.threads || memoryMiB > host.memoryMiB)
    yield `would not fit on ${host.name}, which has ${host.threads} CPUs and ${host.memoryMiB} MiB; choose a smaller size, or move the VM`
  const reservedMhz = Number(textAt(values['config.cpuAllocation'], 'reservation'))
  if (reservedMhz > cpu * host.cpuMhz)
    yield `reserves ${reservedMhz} MHz, which is more than its new CPUs have; lower that reservation`
}

function* diskRefusals(vm: Vm, wantedGiB: number, freeGiB: number | null): Reasons {
  const [backing] = all(rootDiskOf(vm), 'backing')
  const orKeep = 'or remove rootDiskGiB'
  if (!backing) yield `has no disk that is clearly its root disk; put that disk into its boot order, ${orKeep}`
  else if (has(vm.values.rootSnapshot, '*'))
    yield `has a snapshot, so its disk cannot grow; delete its snapshots, ${orKeep}`
  else if (has(backing, 'parent') || typeOf(backing) !== 'VirtualDiskFlatVer2BackingInfo')
    yield 'has a root disk that cannot grow, such as a linked clone or a raw device; remove rootDiskGiB'
  const moreGiB = Math.ceil(wantedGiB - (vm.machine.rootDiskGiB ?? 0))
  if (freeGiB !== null && moreGiB > freeGiB && textAt(backing, 'thinProvisioned') !== 'true')
    yield `needs ${moreGiB} GiB more on its datastore, which has ${freeGiB} GiB free; make room, ${orKeep}`
}
