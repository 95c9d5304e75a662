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

/** True for huge pages, and for a name with a domain. The scheduler refuses a node that does not list it. */
export function isDevice(name: string): boolean {
  return name.startsWith('hugepages-') || name.includes('/')
}

export function devicesIn(amounts: Allocatable = {}): Record<string, number> {
  return Object.fromEntries(
    Object.entries(amounts).flatMap(([name, amount]) => (amount && isDevice(name) ? [[name, amount]] : [])),
  )
}

/** The amounts of kubernetes.io, such as Koordinator's `batch-cpu`, follow the load of the node. */
export function lastingDevicesIn(amounts?: Allocatable): Record<string, number> {
  return Object.fromEntries(Object.entries(devicesIn(amounts)).filter(([name]) => !name.includes('kubernetes.io/')))
}

export function hasDevices(amounts: Allocatable): boolean {
  return Object.keys(amounts).some(isDevice)
}
