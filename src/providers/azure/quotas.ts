import type { MachineChange } from '../../ports/machines.ts'
import type { Region } from './region.ts'
import type { Size } from './sizes.ts'

/** A planned change to a VM, with the data that determines how much quota it needs. */
export interface SizeChange {
  readonly change: MachineChange
  readonly location: string
  /** The current size. Undefined for an additional VM, or if Azure no longer lists the size. */
  readonly has: Size | undefined
  /** The new size. Undefined if Azure does not list the size. */
  readonly wants: Size | undefined
  readonly spot: boolean
}

/**
 * Checks whether all changes together exceed a quota. If so, refuses each change that needs additional cores from this
 * quota. Returns the reasons by machine id.
 */
export async function quotaRefusals(
  changes: readonly SizeChange[],
  region: Region,
  signal: AbortSignal,
): Promise<Record<string, string[]>> {
  const refusals: Record<string, string[]> = {}
  const resized = changes.filter(({ has, wants }) => wants !== undefined && wants !== has)
  for (const location of new Set(resized.map((one) => one.location))) {
    const here = resized.filter((one) => one.location === location)
    for (const [name, { used, limit }] of await region.quotas(location, signal)) {
      const more = here.reduce((sum, one) => sum + additionalCores(one, name), 0)
      if (more <= 0 || used + more <= limit) continue
      const why = `quota ${name} in ${location}: ${used} of ${limit} cores are in use and ${more} more are needed; ask Azure to raise the quota to at least ${used + more}, or choose a smaller size`
      for (const one of here.filter((one) => additionalCores(one, name) > 0)) {
        const { id } = one.change.machine
        refusals[id] = [...(refusals[id] ?? []), why]
      }
    }
  }
  return refusals
}

/** Returns how many more cores of a quota a VM uses after the change. Deallocated VMs use their cores, too. */
function additionalCores({ has, wants, spot }: SizeChange, quota: string): number {
  const coresOf = (size: Size | undefined) => {
    const quotas = spot ? ['lowprioritycores'] : ['cores', size?.family]
    return size !== undefined && quotas.includes(quota) ? size.cores : 0
  }
  return coresOf(wants) - coresOf(has)
}
