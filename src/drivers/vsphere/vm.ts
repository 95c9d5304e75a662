import type { Element } from '@xmldom/xmldom'
import type { DescribedMachine } from '../../ports/program.ts'
import { all, has, textAt } from '../xml.ts'
import type { Found } from './properties.ts'
import { typeOf } from './soap.ts'

export const KIB_PER_GIB = 2 ** 20
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i

/** The properties that `describeVm` needs. */
export const BASICS: readonly string[] = [
  ...['name', 'config.uuid', 'config.template', 'config.hardware', 'config.bootOptions'],
  ...['runtime.powerState', 'runtime.connectionState', 'runtime.question'],
]

export interface Vm extends Found {
  readonly machine: DescribedMachine
}

/** Returns null for a template, and for a VM without settings, such as one whose files are lost. */
export function describeVm(vm: Found): DescribedMachine | null {
  const { id, values } = vm
  const systemUuid = values['config.uuid']?.textContent ?? ''
  const cpu = Number(textAt(values['config.hardware'], 'numCPU'))
  const memoryMiB = Number(textAt(values['config.hardware'], 'memoryMB'))
  if (!UUID.test(systemUuid) || !cpu || !memoryMiB || values['config.template']?.textContent === 'true') return null
  // vSphere escapes these three characters in names.
  const name = values.name?.textContent?.replace(/%(25|2f|5c)/gi, decodeURIComponent) || id
  const rootDiskGiB = Number(textAt(rootDiskOf(vm), 'capacityInKB')) / KIB_PER_GIB || null
  return { id, name, systemUuid, cpu, memoryMiB, rootDiskGiB, ...powerOf(vm) }
}

function powerOf({ values, fault }: Found): Pick<DescribedMachine, 'power' | 'whyUnknown'> {
  const unknown = (whyUnknown: string) => ({ power: 'unknown' as const, whyUnknown })
  const connection = values['runtime.connectionState']?.textContent
  const question = textAt(values['runtime.question'], 'text')
  const state = values['runtime.powerState']?.textContent
  if (fault) return unknown(fault.message)
  if (connection !== 'connected') return unknown(`the VM is ${connection}; check its host and datastore in vCenter`)
  if (question) return unknown(`the VM waits until you answer this question in vCenter: ${question}`)
  if (state === 'poweredOn') return { power: 'running' }
  return state === 'poweredOff' ? { power: 'stopped' } : unknown(`the VM is ${state}; power it on in vCenter`)
}

export function devicesOf({ values }: Found, ...types: string[]): Element[] {
  return all(values['config.hardware'], 'device').filter((device) => types.includes(typeOf(device) ?? ''))
}

/** The first disk in the boot order, or else on the only controller with disks. CSI volumes have a `vDiskId`. */
export function rootDiskOf(vm: Found): Element | undefined {
  const disks = devicesOf(vm, 'VirtualDisk').filter((disk) => !has(disk, 'vDiskId'))
  const [bootDisk] = all(vm.values['config.bootOptions'], 'bootOrder/deviceKey').flatMap(({ textContent }) =>
    disks.filter((disk) => textAt(disk, 'key') === textContent),
  )
  const controllers = new Set(disks.map((disk) => textAt(disk, 'controllerKey')))
  if (bootDisk || controllers.size > 1) return bootDisk
  return disks.sort((a, b) => Number(textAt(a, 'unitNumber')) - Number(textAt(b, 'unitNumber')))[0]
}
