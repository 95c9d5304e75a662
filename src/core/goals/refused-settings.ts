import { isOwn } from '../change/events.ts'
import { type Finding, warning } from '../findings/finding.ts'
import { type Change, changeIn } from '../model/change.ts'
import type { PooledMachine } from '../model/member.ts'
import { NO_SETTINGS, type PoolSettings } from '../model/pool.ts'
import type { ClusterRecord } from '../model/record.ts'
import { settingDifferences } from '../pools/differences.ts'
import type { EffectivePool } from '../pools/settings.ts'
import { isSame } from './last-change.ts'

const FIELDS_IN_SPEC = { offerings: 'offering', rootDiskGiB: 'rootDiskGiB', affinityGroups: 'affinityGroups' } as const
const SETTINGS = Object.keys(FIELDS_IN_SPEC) as RefusedSetting['setting'][]

/** A setting of a pool that the provider has refused for one of its machines. */
export interface RefusedSetting {
  readonly pool: string
  readonly setting: keyof typeof FIELDS_IN_SPEC
}

export interface Withdrawal {
  readonly record: ClusterRecord
  readonly warnings: readonly string[]
}

/**
 * Removes refused settings from the stored pools, so that only a spec that names one stops a machine for it again. The
 * open change keeps its aim, its touched machines and its failure.
 */
export function withoutRefused(
  record: ClusterRecord,
  refused: readonly RefusedSetting[],
  members: readonly PooledMachine[],
  holder: string,
): Withdrawal {
  const pools = { ...record.pools }
  const last = { ...record.lastChange?.pools }
  const warnings = new Set<string>()
  for (const { pool, setting } of refused) {
    const [stored, change] = [pools[pool], changeIn(record.changes ?? [], pool, 'settings')]
    // An undo asks for the old settings by itself. Without them, it would be done although a machine lacks them.
    if (stored === undefined || change === undefined || change.isUndone || !isOwn(change, holder)) continue
    // A proven setting is no part of the change. Without it, a retry would be done although a machine lacks it.
    if (change.settings === null || agreeIn(setting, change.settings.from, stored.settings)) continue
    const proven = change.settings.from[setting]
    const isShared = allHave(members, pool, { ...NO_SETTINGS, [setting]: proven })
    const settings = { ...stored.settings, [setting]: isShared ? proven : null }
    pools[pool] = { ...stored, settings }
    // An undo refuses stored settings that the last change does not explain.
    if (last[pool]) last[pool] = { ...last[pool], to: settings }
    const then = isShared ? 'the pool has its previous value again' : 'the machines keep their different values'
    warnings.add(
      `the provider refused pools.${pool}.${FIELDS_IN_SPEC[setting]}, so noderoll no longer stores it, and ${then}. Only a spec with this field tries it again`,
    )
  }
  const lastChange = record.lastChange && { lastChange: { ...record.lastChange, pools: last } }
  return { record: { ...record, pools, ...lastChange }, warnings: [...warnings] }
}

/** A larger disk counts as different, because a stored size below it makes later rollouts skip the pool (CKS-04). */
function allHave(members: readonly PooledMachine[], pool: string, settings: PoolSettings): boolean {
  const largestGiB = settings.rootDiskGiB ?? Number.POSITIVE_INFINITY
  return members
    .filter((member) => member.pool === pool)
    .every(
      ({ machine }) => settingDifferences(machine, settings).length === 0 && (machine.rootDiskGiB ?? 0) <= largestGiB,
    )
}

/** Names the refused settings that this rollout leaves out, because its "done" does not cover them. */
export function refusedWarnings({ name, asked, settings }: EffectivePool, changes: readonly Change[]): Finding[] {
  const change = changeIn(changes, name, 'settings')
  const aim = change?.failure && !change.isUndone ? change.settings?.to : undefined
  // A setting that noderoll has only seen is no part of the change.
  const isChanged = (setting: RefusedSetting['setting']): boolean =>
    !!aim && !agreeIn(setting, change?.settings?.from ?? aim, aim) && !agreeIn(setting, settings, aim)
  return SETTINGS.filter((setting) => asked[setting] === null && isChanged(setting)).map((setting) =>
    warning(
      'refusedSettingLeftOut',
      name,
      `this rollout leaves out pools.${name}.${FIELDS_IN_SPEC[setting]} of the open change, because the provider refused it`,
      'to try it again, write it in the spec',
    ),
  )
}

function agreeIn(setting: RefusedSetting['setting'], a: PoolSettings, b: PoolSettings): boolean {
  return isSame(a, { ...a, [setting]: b[setting] })
}
