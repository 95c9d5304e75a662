import type { Assessment } from '../../ports/program.ts'

export interface Growth {
  readonly host: Assessment['host']
  readonly memoryMiB: number
}

/** A hypervisor usually starts VMs with more memory than it has, and kills one when they use it. */
export function hostMemoryWarnings(growths: readonly Growth[]): string[] {
  const hosts = new Map(
    growths.flatMap(({ host }) => (host ? [[host.name, Math.max(0, host.freeMemoryMiB)] as const] : [])),
  )
  return [...hosts].flatMap(([name, freeMiB]) => {
    const moreMiB = growths.reduce((sum, { host, memoryMiB }) => sum + (host?.name === name ? memoryMiB : 0), 0)
    if (moreMiB <= freeMiB) return []
    return `the machines on ${name} grow by ${moreMiB} MiB, but only ${freeMiB} MiB of its memory are not assigned. If it runs out of memory, it kills a VM. Choose a smaller size, or move VMs away`
  })
}
