import type { Difference } from '../model/difference.ts'
import { type Machine, reportedBehind } from '../model/machine.ts'
import type { BootstrapRecord } from '../model/record.ts'

type Stored = Readonly<Record<string, BootstrapRecord>> | undefined

/**
 * A provider reports old bootstrap data unless it can prove the opposite. Leaves out this difference if the machine was
 * created or found up to date after noderoll stored the current hash (VMSS-01).
 */
export function knownBehind(machine: Machine, stored: Stored): readonly Difference[] {
  const { id, group } = machine
  const known = group && stored?.[group.id]
  const hasRun = known !== undefined && known.hash === group?.bootstrap && !known.old.includes(id)
  return reportedBehind(machine).filter(({ kind }) => kind !== 'bootstrap' || !hasRun)
}

/** Returns the current hash and the old machines of each group. */
export function bootstrapToStore(machines: readonly Machine[], stored: Stored): { readonly bootstrap?: Stored } {
  const found = new Map<string, { hash: string; old: string[] }>()
  for (const machine of machines) {
    const { id, group } = machine
    if (group?.bootstrap === undefined) continue
    const record = found.get(group.id) ?? { hash: group.bootstrap, old: [] }
    if (knownBehind(machine, stored).some(({ kind }) => kind === 'bootstrap')) record.old.push(id)
    found.set(group.id, record)
  }
  return found.size === 0 ? {} : { bootstrap: { ...stored, ...Object.fromEntries(found) } }
}
