// What an undo gives back to each machine and to each pool.

import { byMachine } from '../change/earlier-settings.ts'
import type { Machine } from '../model/machine.ts'
import { keyOf } from '../model/machine-key.ts'
import type { PooledMachine } from '../model/member.ts'
import { NO_SETTINGS, type PoolSettings, type SettingsChange } from '../model/pool.ts'
import type { LastChange } from '../model/record.ts'
import { settingDifferences } from '../pools/differences.ts'
import { type EffectivePool, over } from '../pools/settings.ts'
import { type Setting, withOnly } from '../pools/stored-pools.ts'
import { isSame } from './last-change.ts'

export class WayBack {
  readonly #change: LastChange | undefined
  readonly #noted = new Map<string, SettingsChange>()

  constructor(change: LastChange | undefined) {
    this.#change = change
    for (const { to, earlier = [] } of Object.values(change?.pools ?? {}))
      for (const [key, from] of byMachine(earlier)) this.#noted.set(key, { from, to })
  }

  /** What the change has taken from this machine, in whichever pool it is today. */
  notedFor({ id }: Machine): SettingsChange | undefined {
    return this.#noted.get(keyOf(id))
  }

  /** Returns the change that this machine takes back. An older record knows only that of its pool. */
  of({ machine, pool }: PooledMachine): SettingsChange | undefined {
    if (machine.group !== undefined) return this.#change?.models[machine.group.id]
    const ofPool = this.ofPool(pool)
    return this.notedFor(machine) ?? (ofPool?.earlier ? undefined : ofPool)
  }

  ofPool(name: string): SettingsChange | undefined {
    return this.#change?.pools[name]
  }

  /** True if each machine of the pool has its own way back, or none. */
  isByMachine(pool: string, members: readonly PooledMachine[]): boolean {
    const own = this.ofPool(pool)
    return own ? own.earlier !== undefined : members.some(({ machine }) => this.notedFor(machine))
  }

  restoredPool(pool: EffectivePool, members: readonly PooledMachine[]): EffectivePool {
    const own = this.ofPool(pool.name)
    if (this.isByMachine(pool.name, members)) return this.#restoredByMachine(pool, members)
    // With a stored size below that of a disk, every later rollout would skip the pool (CKS-04).
    if (own !== undefined)
      return { ...pool, asked: wayBack(own), settings: hasGrown(members, own) ? wayBack(own) : own.from }
    const [first, ...others] = members.map((member) => this.of(member))
    const isShared = first !== undefined && others.every((other) => other && isSame(other.from, first.from))
    return isShared ? { ...pool, asked: wayBack(first), settings: wayBack(first) } : pool
  }

  /** The pool keeps no setting for which a later rollout would change a machine again. */
  #restoredByMachine(pool: EffectivePool, members: readonly PooledMachine[]): EffectivePool {
    const { from, to } = this.ofPool(pool.name) ?? { from: pool.settings, to: pool.settings }
    const noted = members.flatMap(({ machine }) => this.notedFor(machine) ?? [])
    const holds = (settings: PoolSettings, setting: Setting): boolean => {
      if (setting === 'rootDiskGiB') return !hasGrown(members, { from: settings })
      const has = (machine: Machine, all: PoolSettings): boolean =>
        settingDifferences(
          machine,
          withOnly(all, (one) => one === setting),
        ).length === 0
      return members.every(({ machine }) => {
        const restored = this.notedFor(machine)?.from[setting]
        if (restored) return restored.every((one) => settings[setting]?.includes(one))
        const wasDueBefore = settings === from && !has(machine, to)
        return wasDueBefore || has(machine, settings)
      })
    }
    const settings = over(
      withOnly(from, (setting) => holds(from, setting)),
      withOnly(to, (setting) => setting !== 'rootDiskGiB' && holds(to, setting)),
    )
    return { ...pool, asked: noted.map(wayBack).reduce(over, NO_SETTINGS), settings }
  }
}

/** Returns the old settings without the disk size, because a disk cannot shrink. */
export function wayBack({ from }: SettingsChange): PoolSettings {
  return { ...from, rootDiskGiB: null }
}

export function hasGrown(members: readonly PooledMachine[], { from }: Pick<SettingsChange, 'from'>): boolean {
  return members.some(({ machine }) => (machine.rootDiskGiB ?? 0) > (from.rootDiskGiB ?? 0))
}
