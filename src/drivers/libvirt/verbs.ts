import type { Element } from '@xmldom/xmldom'
import type { DescribedMachine, ProgramAnswer, ProgramChange, ProgramRequest } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { has } from '../xml.ts'
import { assess, refusalsOf } from './assess.ts'
import { type Domain, readDefinition, readDomains } from './domains.ts'
import type { Hypervisor } from './hypervisor.ts'
import { readRootDiskGiB, rootVolumeOf } from './root-disk.ts'
import { sizeOf, withSize } from './size.ts'

const ACTS = new Map(Object.entries({ stop, resize, start }))

export async function answerTo(
  verb: string,
  { id, change }: ProgramRequest,
  hypervisors: readonly Hypervisor[],
): Promise<ProgramAnswer> {
  if (verb === 'describe') {
    const machines: DescribedMachine[] = []
    for (const domain of await readDomains(hypervisors, id)) machines.push(await describe(domain, change))
    return { machines }
  }
  const act = ACTS.get(verb)
  if (act === undefined || !id) throw new DriverError('failed', 'use describe, or stop, resize or start with an id')
  const [domain] = await readDomains(hypervisors, id)
  if (domain === undefined) throw new DriverError('failed', `no hypervisor has the domain ${id}`)
  const { power, whyUnknown } = domain.state
  if (power !== 'running' && power !== 'stopped')
    throw new DriverError('notNow', whyUnknown ?? `the domain is ${power}`)
  await act(domain, change ?? {})
  return {}
}

async function describe(domain: Domain, change: ProgramChange | undefined): Promise<DescribedMachine> {
  const { uuid, name, state, xml } = domain
  const machine = { id: uuid, systemUuid: uuid, name, ...state, ...sizeOf(xml) }
  return { ...machine, rootDiskGiB: await readRootDiskGiB(domain), ...(change && (await assess(domain, change))) }
}

async function stop(domain: Domain): Promise<void> {
  const { hypervisor, uuid, name, state, xml } = domain
  if (state.power === 'stopped') return
  if (has(xml, 'devices/disk/mirror') || !/^Job type: +None/m.test(await hypervisor.virsh(['domjobinfo', uuid])))
    throw new DriverError('notNow', `the domain ${name} has a job in progress, such as a backup or a migration`)
  await checkedDefinition(domain, {})
  await hypervisor.virsh(['shutdown', uuid])
}

async function resize(domain: Domain, change: ProgramChange): Promise<void> {
  const { hypervisor, name, state } = domain
  const { cpu, memoryMiB, rootDiskGiB } = change
  if (state.power !== 'stopped') throw new DriverError('failed', `the domain ${name} is running`)
  const definition = await checkedDefinition(domain, change)
  // One `define` changes the current and the maximum values together, or none.
  if (cpu && memoryMiB) await hypervisor.virsh(['define', '/dev/stdin'], withSize(definition, { cpu, memoryMiB }))
  if (rootDiskGiB && rootDiskGiB > ((await readRootDiskGiB(domain)) ?? Infinity))
    await hypervisor.virsh(['vol-resize', ...rootVolumeOf(definition), '--capacity', `${rootDiskGiB}GiB`])
}

async function start({ hypervisor, uuid, state }: Domain): Promise<void> {
  if (state.power === 'stopped') await hypervisor.virsh(['start', uuid])
}

async function checkedDefinition(domain: Domain, change: ProgramChange): Promise<Element> {
  const definition = await readDefinition(domain)
  const refusals = await refusalsOf(domain, definition, change)
  if (refusals.length > 0) throw new DriverError('failed', refusals.join('. '))
  return definition
}
