import { sayBootstrap } from './group-model.js'
import type { Machine } from './model.js'
import type { BootstrapRecord } from './record.js'

type Stored = Readonly<Record<string, BootstrapRecord>> | undefined

/**
 * A provider reports old bootstrap data unless it can prove the opposite. Removes this difference if the machine was
 * created or found up to date after noderoll stored the current hash (VMSS-01).
 */
export function withKnownBootstrap(machine: Machine, stored: Stored): Machine {
  const { id, group = '', bootstrap, behind = [] } = machine
  const known = stored?.[group]
  if (bootstrap === undefined || known?.hash !== bootstrap || known.old.includes(id)) return machine
  return { ...machine, behind: behind.filter((text) => text !== sayBootstrap(bootstrap)) }
}

/** Returns the current hash and the old machines of each group. Pass the results of `withKnownBootstrap`. */
export function bootstrapToStore(machines: readonly Machine[], stored: Stored): { readonly bootstrap?: Stored } {
  const found = new Map<string, { hash: string; old: string[] }>()
  for (const { id, group, bootstrap: hash, behind } of machines) {
    if (group === undefined || hash === undefined) continue
    const record = found.get(group) ?? { hash, old: [] }
    if (behind?.includes(sayBootstrap(hash))) record.old.push(id)
    found.set(group, record)
  }
  return found.size === 0 ? {} : { bootstrap: { ...stored, ...Object.fromEntries(found) } }
}
