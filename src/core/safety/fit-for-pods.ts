import type { Machine, Size } from '../model/machine.js'
import type { NodeRecord } from '../model/node.js'
import type { Offer } from '../model/offer.js'

/** Taints of cordoned or not Ready nodes. noderoll ignores these taints, because it checks both states directly. */
const CHECKED_ELSEWHERE = ['unschedulable', 'not-ready', 'unreachable'].map((name) => `node.kubernetes.io/${name}`)

/** Taints with this prefix keep a node out of service, even if the node had them before the rollout. */
const CLOUD_PROVIDER = 'node.cloudprovider.kubernetes.io/'

/** The reported memory of an unchanged machine can differ by this fraction from boot to boot. */
const SAME_MEMORY = 0.01

/** A node reports at least this fraction of its machine's memory. The kernel and the firmware reserve the rest. */
const LEAST_REPORTED = 0.8

/** Returns why a Ready node cannot run all its pods (CKS-18). `before`: the state of the node before the change. */
export function whyUnfitForPods(
  node: NodeRecord,
  machine: Machine | null,
  before: Offer | undefined,
  startupTaints: readonly string[] = [],
): string[] {
  const counts = (taint: string) => {
    const key = taint.slice(0, taint.lastIndexOf(':'))
    if (CHECKED_ELSEWHERE.includes(key) || startupTaints.includes(key)) return false
    return key.startsWith(CLOUD_PROVIDER) || before?.taints.includes(taint) === false
  }
  const why = node.taints
    .filter(counts)
    .map((taint) => `the taint ${taint} prevents new pods; remove the taint, or add its key to verify.startupTaints`)
  if (node.hasNoRuntime) why.push('the kubelet cannot reach the container runtime; read the logs of both on the host')
  if (before !== undefined && machine !== null && reportsOldSize(node, machine, before)) {
    why.push(
      `the node still reports its old size (${saySize(node)}), but its machine has ${saySize(machine)}; check the machine's size at the provider, then restart the kubelet`,
    )
  }
  return why
}

/** True if the machine has a new size, but the node still reports the old one. */
function reportsOldSize({ cpu, memoryMiB }: Size, machine: Size, before: Offer): boolean {
  if (before.node === undefined || before.machine === undefined) return false
  const changed = (now: number | null, then: number | null) => now !== null && then !== null && now !== then
  const isOldCpu =
    changed(machine.cpu, before.machine.cpu) && cpu !== null && cpu === before.node.cpu && cpu !== machine.cpu
  const isOldMemory =
    changed(machine.memoryMiB, before.machine.memoryMiB) &&
    isSameMemory(memoryMiB, before.node.memoryMiB) &&
    !isMemoryOf(memoryMiB, machine.memoryMiB)
  return isOldCpu || isOldMemory
}

function isSameMemory(now: number | null, then: number | null): boolean {
  return now !== null && then !== null && Math.abs(now - then) <= then * SAME_MEMORY
}

function isMemoryOf(reported: number | null, machine: number | null): boolean {
  return reported !== null && machine !== null && reported <= machine && reported >= machine * LEAST_REPORTED
}

function saySize({ cpu, memoryMiB }: Size): string {
  const gib = memoryMiB === null ? 'unknown' : `${Math.round(memoryMiB / 102.4) / 10} GiB`
  return `${cpu ?? 'unknown'} CPUs and ${gib} of memory`
}
