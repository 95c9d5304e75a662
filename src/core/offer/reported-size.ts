import type { Machine, Size } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { sizeInName } from '../program/size-name.ts'

/** The reported memory of an unchanged machine can differ by this fraction from boot to boot. */
const SAME_MEMORY = 0.01

/** A node always shows it if its machine grows by this fraction. */
const CLEAR_GROWTH = 0.05

/** A node reports at least this fraction of its machine's memory. The kernel and the firmware reserve the rest. */
const LEAST_REPORTED = 0.8

/** A node must keep this fraction of its earlier share of its machine. */
const LEAST_OF_SHARE = 0.8

/** So much of the reserved memory may be a fixed amount, such as a crash kernel. It weighs more on a small machine. */
const MOST_FIXED_MIB = 512

/** Returns null unless the node gets a much smaller share of its machine's memory than before. */
export function whyTooLittleMemory(node: Size, machine: Size, before: Offer): string | null {
  const shares = fallenShare('memoryMiB', node, machine, before)
  if (shares === null) return null
  return `the node gets only ${shares.now} % of its machine's memory (${Math.round(node.memoryMiB ?? 0)} of ${machine.memoryMiB} MiB) instead of ${shares.before} %; check the kernel parameter mem= and the memory balloon, then restart the machine`
}

/** True if no reservation explains the difference. The capacity of a Node includes its huge pages. */
export function isMuchSmaller(node: Size, machine: Size & Pick<Machine, 'offering'>): boolean {
  const leastMiB = ((machine.memoryMiB ?? 0) - MOST_FIXED_MIB) * LEAST_REPORTED
  // A size with a name of its own may be constrained to fewer CPUs.
  const cpus = sizeInName(machine.offering)?.cpu ?? 0
  const lacksCpus = (node.cpu ?? cpus) < cpus && !hasHalfOfCpus(node, machine)
  return (node.memoryMiB ?? leastMiB) < leastMiB || lacksCpus
}

/** A node without hyperthreads looks like one that has missed a doubling of its CPUs. */
export function hasHalfOfCpus({ cpu }: Size, { offering }: Pick<Machine, 'offering'>): boolean {
  return cpu !== null && 2 * cpu === sizeInName(offering)?.cpu
}

/** Only a warning: with hyperthreads off, the share differs between families of machines. */
export function cpuWarnings(node: NodeRecord, machine: Size | null, before: Offer): string[] {
  const shares = machine && fallenShare('cpu', node, machine, before)
  if (!machine || !shares) return []
  return [
    `${node.name} gets only ${shares.now} % of its machine's CPUs (${node.cpu} of ${machine.cpu}) instead of ${shares.before} %. Unless hyperthreads are off, check lscpu and the kernel parameters maxcpus and nr_cpus`,
  ]
}

/** Returns both shares in percent. Null if the share has not fallen much, or is unknown. */
function fallenShare(
  resource: keyof Size,
  node: Size,
  machine: Size,
  offer: Offer,
): { readonly before: number; readonly now: number } | null {
  const before = offer.sample ?? offer
  const [has, size, had, oldSize] = [node, machine, before.node, before.machine].map((one) => one?.[resource])
  if (!has || !size || !had || !oldSize) return null
  const share = Math.min(1, had / oldSize)
  const fixed = resource === 'memoryMiB' && size < oldSize ? Math.min(MOST_FIXED_MIB, (1 - share) * oldSize) : 0
  if (has >= (size * share - fixed) * LEAST_OF_SHARE) return null
  return { before: Math.round(100 * share), now: Math.round((100 * has) / size) }
}

/** Returns null unless the machine has a new size, and the node still reports the old one. */
export function whyOldSize(node: Size, machine: Size, before: Offer): string | null {
  if (!reportsOldSize(node, machine, before)) return null
  return `the node still reports its old size (${saySize(node)}), but its machine has ${saySize(machine)}; check the machine's size at the provider, then restart the kubelet`
}

function reportsOldSize({ cpu, memoryMiB }: Size, machine: Size, before: Offer): boolean {
  if (before.node === undefined || before.machine === undefined) return false
  const changed = (now: number | null, then: number | null) => now !== null && then !== null && now !== then
  const isOldCpu =
    changed(machine.cpu, before.machine.cpu) && cpu !== null && cpu === before.node.cpu && cpu !== machine.cpu
  const hasGrown = (machine.memoryMiB ?? 0) > (before.machine.memoryMiB ?? 0) * (1 + CLEAR_GROWTH)
  const isOldMemory =
    changed(machine.memoryMiB, before.machine.memoryMiB) &&
    isSameMemory(memoryMiB, before.node.memoryMiB) &&
    (!isMemoryOf(memoryMiB, machine.memoryMiB) || (hasGrown && isMemoryOf(memoryMiB, before.machine.memoryMiB)))
  return isOldCpu || isOldMemory
}

function isSameMemory(now: number | null, then: number | null): boolean {
  return now !== null && then !== null && Math.abs(now - then) <= then * SAME_MEMORY
}

function isMemoryOf(reported: number | null, machine: number | null): boolean {
  return reported !== null && machine !== null && reported <= machine && reported >= machine * LEAST_REPORTED
}

export function saySize({ cpu, memoryMiB }: Size): string {
  const gib = memoryMiB === null ? 'unknown' : `${Math.round(memoryMiB / 102.4) / 10} GiB`
  return `${cpu ?? 'unknown'} CPUs and ${gib} of memory`
}
