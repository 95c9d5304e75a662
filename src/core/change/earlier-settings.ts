// A change notes what it takes from each machine, so that its undo gives back exactly that.

import type { BatchNode } from '../model/batch.ts'
import type { MachineKey } from '../model/machine-key.ts'
import { type EarlierSettings, NO_SETTINGS, type PoolSettings, type SettingsChange } from '../model/pool.ts'
import { recordedGroups } from '../pools/affinity-groups.ts'

/** Returns the settings that a machine loses if it gets `wants`. Null if it loses none. */
export function settingsLost({ was, wants }: Pick<BatchNode, 'was' | 'wants'>): PoolSettings | null {
  const groups = recordedGroups(wants)
  const lost = {
    ...(wants.offerings?.includes(was.offering) === false && { offerings: [was.offering] }),
    ...(was.rootDiskGiB !== null && was.rootDiskGiB < (wants.rootDiskGiB ?? 0) && { rootDiskGiB: was.rootDiskGiB }),
    ...(groups && [...groups].sort().join() !== was.affinityGroups.join() && { affinityGroups: was.affinityGroups }),
  }
  return Object.keys(lost).length === 0 ? null : { ...NO_SETTINGS, ...lost }
}

/** Machines with equal settings share an entry, so that the record stays small. */
export function grouped(machines: Iterable<readonly [MachineKey, PoolSettings]>): EarlierSettings[] {
  const groups = new Map<string, { readonly settings: PoolSettings; readonly machines: MachineKey[] }>()
  for (const [key, settings] of machines) {
    const text = JSON.stringify([settings.offerings, settings.rootDiskGiB, settings.affinityGroups])
    const group = groups.getOrInsertComputed(text, () => ({ settings, machines: [] }))
    group.machines.push(key)
  }
  return [...groups.values()]
}

export function byMachine(earlier: readonly EarlierSettings[]): Map<MachineKey, PoolSettings> {
  return new Map(earlier.flatMap(({ settings, machines }) => machines.map((key) => [key, settings] as const)))
}

/** If the change has touched the machine before, the settings from that time stay. */
export function withLost(
  change: SettingsChange,
  key: MachineKey,
  lost: PoolSettings,
  wasTouched: boolean,
): SettingsChange {
  if (change.earlier === undefined) return change
  const all = byMachine(change.earlier)
  all.set(key, firstOver(wasTouched ? all.get(key) : undefined, lost))
  return { ...change, earlier: grouped(all) }
}

/** Adds the machines that have caught up. A change without notes already covers each machine of its pool. */
export function withLater(change: SettingsChange, { earlier: later = [] }: SettingsChange): SettingsChange {
  return change.earlier ? { ...change, earlier: grouped(byMachine([...change.earlier, ...later])) } : change
}

export function firstOver(first: PoolSettings | undefined, later: PoolSettings): PoolSettings {
  return {
    offerings: first?.offerings ?? later.offerings,
    rootDiskGiB: first?.rootDiskGiB ?? later.rootDiskGiB,
    affinityGroups: first?.affinityGroups ?? later.affinityGroups,
  }
}
