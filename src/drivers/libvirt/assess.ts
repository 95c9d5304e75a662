import type { Element } from '@xmldom/xmldom'
import type { Assessment, ProgramChange } from '../../ports/program.ts'
import { all, has, parseAll, textAt } from '../xml.ts'
import { type Domain, readDefinition } from './domains.ts'
import { missingParts } from './missing-parts.ts'
import { pendingEdits } from './pending-edits.ts'
import { diskRefusals } from './root-disk.ts'
import { sizeOf, sizeRefusals, withSize } from './size.ts'

/** The plan asks this, and each stop and resize asks again. */
export async function refusalsOf(domain: Domain, definition: Element, change: ProgramChange): Promise<string[]> {
  const info = await domain.hypervisor.virsh(['dominfo', domain.uuid])
  const reasons = [...sizeRefusals(definition, { ...sizeOf(definition), ...change })]
  if (!/^Persistent: +yes$/m.test(info))
    reasons.push('is transient, so a stop would delete it; make it persistent with virsh define')
  if (/^Managed save: +yes$/m.test(info))
    reasons.push('has a saved state, so it would start with its old size; start it with virsh start first')
  if (textAt(domain.xml, 'on_poweroff') !== 'destroy')
    reasons.push(
      'does not stay off after a shutdown; set on_poweroff to destroy with virsh set-lifecycle-action --live --config',
    )
  const isRunning = domain.state.power === 'running'
  if (isRunning && !canShutDown(domain.xml))
    reasons.push(
      'cannot be shut down, because it has neither a power button (ACPI) nor a connected guest agent; start qemu-guest-agent in the guest. Or add <acpi/> to its features with virsh edit, drain the node, and stop and start the VM once',
    )
  const missing = isRunning ? await missingParts(domain, definition) : []
  if (missing.length > 0)
    reasons.push(
      `would not start again without ${missing.join(' and ')}; restore that, or remove it with virsh edit. A stop loses the data of a deleted disk`,
    )
  if (change.rootDiskGiB !== undefined) reasons.push(...(await diskRefusals(domain, definition)))
  return reasons.map((reason) => `the domain ${domain.name} ${reason}`)
}

/** Only x86 needs ACPI for its power button. */
function canShutDown(live: Element): boolean {
  const isX86 = /^(x86_64|i686)$/.test(textAt(live, 'os/type', 'arch') ?? '')
  const hasAgent = all(live, 'devices/channel/target').some(
    (one) => one.getAttribute('name') === 'org.qemu.guest_agent.0' && one.getAttribute('state') === 'connected',
  )
  return !isX86 || has(live, 'features/acpi') || hasAgent
}

/** Judges a planned change, also against the size of the hypervisor. */
export async function assess(domain: Domain, change: ProgramChange): Promise<Assessment> {
  const { hypervisor, name, state, xml } = domain
  const { uri } = hypervisor
  if (state.whyUnknown) return { refusals: [`${name}: ${state.whyUnknown}`] }
  const definition = await readDefinition(domain)
  const refusals = await refusalsOf(domain, definition, change)
  const warnings: string[] = []
  const edits = pendingEdits(xml, definition).join(', ')
  if (edits !== '')
    warnings.push(
      `the start of ${name} also applies pending edits of its definition (${edits}). To see them, compare virsh dumpxml with and without --inactive`,
    )
  const [next = definition] = parseAll(withSize(definition, { ...sizeOf(definition), ...change }))
  if (refusals.length === 0 && [...sizeRefusals(next, sizeOf(xml))].length > 0)
    warnings.push(
      `noderoll cannot give ${name} its old size back. If the new size does not start, the VM stays off until you correct it with virsh edit`,
    )

  const info = await hypervisor.virsh(['nodeinfo'])
  const cpus = sumOf(info, /^CPU\(s\): +(\d+)/gm)
  const memoryMiB = Math.floor(sumOf(info, /^Memory size: +(\d+)/gm) / 1024)
  if ((change.memoryMiB ?? 0) > memoryMiB)
    refusals.push(`${uri} has only ${memoryMiB} MiB of memory; choose a smaller size`)
  if ((change.cpu ?? 0) > cpus) warnings.push(`${uri} has only ${cpus} CPUs, so a guest with ${change.cpu} is slow`)
  const balloons = await hypervisor.virsh(['domstats', '--list-active', '--balloon', '--nowait'])
  const freeMemoryMiB = memoryMiB - Math.ceil(sumOf(balloons, /balloon\.current=(\d+)/g) / 1024)
  return { refusals, warnings, host: { name: uri, freeMemoryMiB } }
}

function sumOf(text: string, numbers: RegExp): number {
  return [...text.matchAll(numbers)].reduce((sum, [, number]) => sum + Number(number), 0)
}
