import type { Size } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import { type Allocatable, allocatableOf, type Resources } from '../model/resources.ts'

export const RESOURCES: readonly (keyof Size)[] = ['cpu', 'memoryMiB']

export interface NamedSize extends Size {
  readonly offering: string
}

/** A node whose machine gets another size, in place or by its replacement. */
export interface Resize {
  readonly pool: string
  readonly node: NodeRecord
  readonly from: Size
  readonly to: NamedSize
  /** The sizes for a provider that has no capacity for `to`. */
  readonly fallbacks: readonly NamedSize[]
  /** True if its replacement is already a node of the cluster. */
  readonly hasSpare?: boolean
}

export function shrinks({ from, to }: Resize): boolean {
  return RESOURCES.some((resource) => (to[resource] ?? Infinity) < (from[resource] ?? 0))
}

/** Returns the same resizes once for each place in the list of fallbacks. */
export function withFallbacks(resizes: readonly Resize[]): Resize[][] {
  const length = Math.max(0, ...resizes.map(({ fallbacks }) => fallbacks.length))
  return Array.from({ length }, (_, place) => resizes.map((one) => ({ ...one, to: one.fallbacks[place] ?? one.to })))
}

/** Estimates what pods can request afterwards. The node keeps its share of the machine, and the kubelet its reserve. */
export function allocatableAfter(node: NodeRecord, from: Size, to: Size): Size & Allocatable {
  // During a change, the machine has its new size before the node reports it.
  const before = node.marks.attempt?.before
  const after = (resource: keyof Size): number | null => {
    const [size, capacity, allocatable] = [to[resource], node[resource], allocatableOf(node)[resource]]
    if (size === null || capacity === null || allocatable === null) return size
    const share = (before?.node?.[resource] ?? capacity) / ((before?.machine ?? from)[resource] ?? capacity)
    return Math.max(0, size * Math.min(1, share) - (capacity - allocatable))
  }
  return { ...node.allocatable, cpu: after('cpu'), memoryMiB: after('memoryMiB') }
}

export function sumOf(sizes: readonly Size[]): Resources {
  const sum = (resource: keyof Size): number => sizes.reduce((all, one) => all + (one[resource] ?? 0), 0)
  return { cpu: Number(sum('cpu').toFixed(3)), memoryMiB: Math.round(sum('memoryMiB')) }
}
