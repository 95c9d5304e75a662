import type { Element } from '@xmldom/xmldom'
import type { ExactSize } from '../../core/program/size-name.ts'
import { all, has, textAt, toXml } from '../xml.ts'

/** What the guest gets: no spare CPUs, and no memory that a balloon holds. */
export function sizeOf(xml: Element): ExactSize {
  const cpu = Number(textAt(xml, 'vcpu', 'current') ?? textAt(xml, 'vcpu'))
  return { cpu, memoryMiB: mebibytesAt(xml, 'currentMemory') || mebibytesAt(xml, 'memory') }
}

/** Refuses each change that would drop a part of the definition, or that the opposite change would not take back. */
export function* sizeRefusals(xml: Element, { cpu, memoryMiB }: ExactSize): Generator<string> {
  const now = sizeOf(xml)
  const byHand = 'set the new size with virsh edit, and start the rollout again to apply it'
  if (cpu === now.cpu && memoryMiB === now.memoryMiB) return
  if (has(xml, 'cpu/numa')) yield `has NUMA cells; ${byHand}`
  if (cpu !== now.cpu) {
    const isTuned = all(xml, 'cputune/*').some((one) => one.hasAttribute('vcpu') || one.hasAttribute('vcpus'))
    if (isTuned || has(xml, 'vcpus')) yield `has settings for single CPUs, such as pins; ${byHand}`
    const cpuset = textAt(xml, 'vcpu', 'cpuset')
    if (cpuset !== null && cpu > Math.max(now.cpu, countOfCpuset(cpuset)))
      yield `has the cpuset ${cpuset}, which is too small for ${cpu} CPUs; widen it with virsh edit`
    const step = cpusPerSocket(xml)
    if ((cpu - now.cpu) % step !== 0)
      yield `has a topology with ${step} CPUs in each socket; add or remove whole sockets, or ${byHand}`
  }
  if (memoryMiB === now.memoryMiB) return
  if (now.memoryMiB < mebibytesAt(xml, 'memory')) yield `has a balloon (currentMemory is below memory); ${byHand}`
  if (has(xml, 'devices/memory')) yield `has memory devices; ${byHand}`
  for (const limit of ['maxMemory', 'memtune/hard_limit'])
    if (has(xml, limit) && memoryMiB >= mebibytesAt(xml, limit) && memoryMiB > now.memoryMiB)
      yield `has a limit of ${mebibytesAt(xml, limit)} MiB in ${limit}; raise it with virsh edit`
}

/** Returns the definition with another size. It keeps the number of spare CPUs, and the shape of a socket. */
export function withSize(definition: Element, { cpu, memoryMiB }: ExactSize): string {
  const now = sizeOf(definition)
  const xml = definition.cloneNode(true) as Element
  const mostCpus = Number(textAt(xml, 'vcpu')) + cpu - now.cpu
  for (const topology of all(xml, 'cpu/topology'))
    topology.setAttribute('sockets', `${mostCpus / cpusPerSocket(definition)}`)
  for (const vcpu of all(xml, 'vcpu')) {
    vcpu.textContent = `${mostCpus}`
    vcpu.setAttribute('current', `${cpu}`)
  }
  if (memoryMiB !== now.memoryMiB)
    for (const memory of [...all(xml, 'memory'), ...all(xml, 'currentMemory')])
      memory.textContent = `${memoryMiB * 1024}`
  return toXml(xml)
}

/** libvirt prints a set as plain ranges, such as `0-3,8`. */
function countOfCpuset(cpuset: string): number {
  const ranges = cpuset.split(',').map((range) => range.split('-').map(Number))
  return ranges.reduce((sum, [first = 0, last = first]) => sum + last - first + 1, 0)
}

function cpusPerSocket(xml: Element): number {
  const sockets = textAt(xml, 'cpu/topology', 'sockets')
  return sockets === null ? 1 : Number(textAt(xml, 'vcpu')) / Number(sockets)
}

/** libvirt prints KiB, and rounds up to MiB at the start. */
export function mebibytesAt(xml: Element, path: string): number {
  return Math.ceil(Number(textAt(xml, path)) / 1024)
}
