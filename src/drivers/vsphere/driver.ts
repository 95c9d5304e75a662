// The driver for vSphere (docs/vsphere.md).
import type { Element } from '@xmldom/xmldom'
import type { ProgramAnswer, ProgramChange, Verb } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import type { DriverRequest, DriverSettings, HttpDriver } from '../http-driver.ts'
import { all, toXml } from '../xml.ts'
import { listVms, readVm } from './inventory.ts'
import { readIfVisible } from './properties.ts'
import { assess, dataRefusals } from './refusals.ts'
import { field, localizedFault } from './soap.ts'
import { readSurroundings } from './surroundings.ts'
import { type Api, VCenter } from './vcenter.ts'
import { KIB_PER_GIB, rootDiskOf, type Vm } from './vm.ts'

export function openDriver(settings: DriverSettings): HttpDriver {
  const vCenter = new VCenter(settings)
  return {
    answer: (verb, request, signal) =>
      vCenter.use(signal, (api) => (verb === 'describe' ? describe(api, request) : act(api, verb, request))),
    close: (signal) => vCenter.logOut(signal),
  }
}

async function describe(api: Api, { id, change, operation }: DriverRequest): Promise<ProgramAnswer> {
  if (id === undefined) return { machines: await listVms(api) }
  const vm = await readVm(api, id)
  if (vm === null) return { machines: [] }
  const assessment = change && assess(vm, change, await readSurroundings(api, vm, change))
  const operationError = operation ? await readTaskError(api, operation) : null
  return { machines: [{ ...vm.machine, ...assessment }], operationError }
}

async function readTaskError(api: Api, id: string): Promise<ProgramAnswer['operationError']> {
  const task = await readIfVisible(api, { type: 'Task', id }, ['info'])
  const [error] = all(task?.info, 'error')
  if (error === undefined) return null
  const { kind, message } = localizedFault(id, error)
  return { kind, message }
}

async function act(api: Api, verb: Exclude<Verb, 'describe'>, { id, change }: DriverRequest): Promise<ProgramAnswer> {
  const vm = id ? await readVm(api, id) : null
  if (vm === null) throw new DriverError('failed', `vCenter has no VM with the id ${id}`)
  const { name, whyUnknown, busy } = vm.machine
  if (whyUnknown || busy) throw new DriverError('notNow', whyUnknown ?? `the VM ${name} is busy with ${busy}`)
  const [task] = await { stop, resize, start }[verb](api, vm, change ?? {})
  return { operation: task?.textContent }
}

async function stop(api: Api, vm: Vm): Promise<Element[]> {
  if (vm.machine.power === 'stopped') return []
  const [refusal] = dataRefusals(vm)
  if (refusal) throw new DriverError('failed', `the VM ${vm.machine.name} ${refusal}`)
  return api.call('ShutdownGuest', vm)
}

async function start(api: Api, vm: Vm): Promise<Element[]> {
  return vm.machine.power === 'running' ? [] : api.call('PowerOnVM_Task', vm)
}

async function resize(api: Api, vm: Vm, { cpu, memoryMiB, rootDiskGiB }: ProgramChange): Promise<Element[]> {
  const { machine, values } = vm
  if (machine.power !== 'stopped')
    throw new DriverError('failed', `the VM ${machine.name} is running, and this driver resizes only stopped VMs`)
  let edits = ''
  if (cpu && cpu !== machine.cpu) edits += field('numCPUs', cpu)
  if (memoryMiB && memoryMiB !== machine.memoryMiB) edits += field('memoryMB', memoryMiB)
  if (rootDiskGiB && rootDiskGiB > (machine.rootDiskGiB ?? 0)) edits += largerRootDisk(vm, rootDiskGiB * KIB_PER_GIB)
  if (edits === '') return []
  // With this version, vSphere refuses to overwrite what another client has changed since the read.
  const version = field('changeVersion', values['config.changeVersion']?.textContent ?? '')
  return api.call('ReconfigVM_Task', vm, `<spec>${version}${edits}</spec>`)
}

/** An edit must repeat the whole device. */
function largerRootDisk(vm: Vm, sizeKiB: number): string {
  const disk = rootDiskOf(vm)
  if (!disk) throw new DriverError('failed', `the root disk of ${vm.machine.name} is not known; remove rootDiskGiB`)
  for (const capacity of all(disk, 'capacityInKB')) capacity.textContent = `${sizeKiB}`
  for (const capacity of all(disk, 'capacityInBytes')) capacity.textContent = `${sizeKiB * 1024}`
  return `<deviceChange>${field('operation', 'edit')}${toXml(disk)}</deviceChange>`
}
