import { randomUUID } from 'node:crypto'
import { truncate } from 'node:fs/promises'
import { waitUntil } from '../wait.ts'
import type { TestHypervisor } from './hypervisor.ts'

/** The whole guest: x86 code that obeys the power button. */
const BOOT_SECTOR = [
  'ba0206b80001ef', // Enable the button.
  'baf803b021ee', // Print "!" on the serial port.
  'fbf4ba0006edf6c40174f5', // Sleep until the button is pressed.
  'ba0406b80020eff4', // Turn the power off.
]

export interface DomainParts {
  readonly uuid?: string
  readonly name?: string
  readonly memory?: string
  readonly vcpu?: string
  readonly more?: string
  readonly devices?: string
  /** Replaces the disk of 2 GiB. Such a domain has no guest, so it ignores the power button. */
  readonly disk?: string
}

/** Defines a domain with 2 CPUs and 64 MiB, and returns its UUID. */
export async function defineDomain(hypervisor: TestHypervisor, parts: DomainParts = {}): Promise<string> {
  const { uuid = randomUUID(), name = 'vm', more = '', devices = '' } = parts
  const { memory = "<memory unit='MiB'>64</memory>", vcpu = '<vcpu>2</vcpu>' } = parts
  const file = await hypervisor.file(
    `disks/${uuid}`,
    Buffer.from(`${BOOT_SECTOR.join('').padEnd(1020, '0')}55aa`, 'hex'),
  )
  await truncate(file, 2 * 2 ** 30)
  await hypervisor.virsh('pool-refresh', 'disks')
  await hypervisor.define(`<domain type='qemu'>
    <name>${name}</name><uuid>${uuid}</uuid>${memory}${vcpu}${more}
    <os><type arch='x86_64' machine='pc'>hvm</type></os><features><acpi/></features>
    <devices>${parts.disk ?? fileDisk(file, 'raw')}${devices}<controller type='usb' model='none'/>
      <serial type='file'><source path='${hypervisor.folder}/${uuid}.serial'/></serial>
    </devices></domain>`)
  return uuid
}

export async function startDomain(hypervisor: TestHypervisor, parts: DomainParts = {}): Promise<string> {
  const uuid = await defineDomain(hypervisor, parts)
  await hypervisor.virsh('start', uuid)
  if (parts.disk === undefined)
    await waitUntil(async () => (await hypervisor.read(`${uuid}.serial`)).endsWith('!'), { for: 'the guest' })
  return uuid
}

export function fileDisk(file: string, format: string, more = "<target dev='vda'/>"): string {
  return `<disk type='file'><driver type='${format}'/><source file='${file}'/>${more}</disk>`
}
