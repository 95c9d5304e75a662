import type { Size } from './machine.ts'

/** Amounts by the name of the resource. Only the memory has another name and unit than in Kubernetes. */
export interface Resources {
  readonly cpu: number
  readonly memoryMiB: number
  readonly [name: string]: number
}

/** What the pods of a node can request. A missing device means none. Each other missing amount is unknown. */
export type Allocatable = Readonly<Record<string, number | null>>

export function allocatableOf({
  cpu,
  memoryMiB,
  allocatable,
}: Size & { allocatable?: Allocatable }): Size & Allocatable {
  return { cpu, memoryMiB, ...allocatable }
}

/** True for huge pages, and for an extended resource, whose name has a domain other than kubernetes.io. */
export function isDevice(name: string): boolean {
  return name.startsWith('hugepages-') || (name.includes('/') && !name.includes('kubernetes.io/'))
}

export function devicesIn(amounts: Allocatable = {}): Record<string, number> {
  return Object.fromEntries(
    Object.entries(amounts).flatMap(([name, amount]) => (amount && isDevice(name) ? [[name, amount]] : [])),
  )
}

export function hasDevices(amounts: Allocatable): boolean {
  return Object.keys(amounts).some(isDevice)
}
