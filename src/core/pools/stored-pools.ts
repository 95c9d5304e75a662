// The ConfigMap stores the pools of each rollout. A change of settings obeys only what a person has asked for in one.

import type { PoolSelection } from '../cluster/membership.ts'
import { HOST_OFFERING, TYPE_ORDER } from '../model/machine.ts'
import { NO_SETTINGS, type PoolSettings, type Selector } from '../model/pool.ts'
import type { ClusterRecord, StoredPool, Unasked } from '../model/record.ts'
import type { Job } from '../model/spec.ts'

const SETTINGS = ['offerings', 'rootDiskGiB', 'affinityGroups'] as const

export type Setting = (typeof SETTINGS)[number]

/** Returns the stored settings of a pool, without those that noderoll has only seen. */
export function askedSettings({ pools, unasked }: ClusterRecord, name: string): PoolSettings {
  const stored = pools[name]?.settings
  if (stored === undefined || isOfHosts(stored)) return NO_SETTINGS
  return withOnly(stored, (setting) => !isEqual(stored[setting], unasked?.[name]?.seen[setting]))
}

export function withoutRemovedPools(record: ClusterRecord, { removePools = [] }: Job): ClusterRecord {
  return { ...record, poolOrder: record.poolOrder.filter((name) => !removePools.includes(name)) }
}

/** Leaves out the pools that stand for the roles of hosts. */
export function poolsOfVms(record: ClusterRecord): ClusterRecord {
  return withSelectors(record, (name, { type, select, settings }) => {
    if (isOfHosts(settings)) return null
    if (!isRoleSelector(select)) return select
    // A stored pool can have the selector of a role beside the settings of its VMs.
    return type === 'control' && name === type ? { kind: 'controlPlaneRole' } : null
  })
}

/** A pool of VMs takes no hosts from their role, unless it is in `kept`. Nor does it give a role its selector. */
export function poolsOfHosts(record: ClusterRecord, kept: readonly string[]): ClusterRecord {
  return withSelectors(record, (name, { select, settings }) =>
    isOfHosts(settings) || (kept.includes(name) && !isRole(name)) ? select : null,
  )
}

export function isRole(pool: string): boolean {
  return TYPE_ORDER.some((role) => role === pool)
}

/** Takes back what reboots and tasks have stored. The pools in `kept` stay, because a job still has to check them. */
export function poolsOfSettings(record: ClusterRecord, kept: readonly string[]): ClusterRecord {
  return withSelectors(poolsOfVms(record), (name, { select }) => {
    const job = jobOf(record, name)
    return job === undefined ? select : (job.asked ?? (kept.includes(name) ? select : null))
  })
}

/** Returns what nobody has asked for in a pool that is stored next. `isAsked` is about its selector. */
export function unaskedIn(
  record: ClusterRecord,
  { name, select, settings, asked }: PoolSelection & Record<'settings' | 'asked', PoolSettings>,
  isAsked: boolean,
): Unasked | undefined {
  const earlier = askedSettings(record, name)
  const { imageVersion: _, ...seen } = withOnly(settings, (setting) => (asked[setting] ?? earlier[setting]) === null)
  const askedSelect = isAsked ? select : (poolsOfSettings(record, []).pools[name]?.select ?? null)
  const job = !isEqual(askedSelect, select) && { job: { select, asked: askedSelect } }
  return job || SETTINGS.some((setting) => seen[setting] !== null) ? { seen, ...job } : undefined
}

/** Another client can have changed the pool since. */
function jobOf(record: ClusterRecord, name: string): Unasked['job'] {
  const job = record.unasked?.[name]?.job
  const hasSettings = SETTINGS.some((setting) => askedSettings(record, name)[setting] !== null)
  return isEqual(job?.select, record.pools[name]?.select) && !(job?.asked === null && hasSettings) ? job : undefined
}

/** Leaves out each pool for which `selectorOf` returns null. */
function withSelectors(
  record: ClusterRecord,
  selectorOf: (name: string, pool: StoredPool) => Selector | null,
): ClusterRecord {
  const kept = Object.entries(record.pools).flatMap(([name, pool]) => {
    const select = selectorOf(name, pool)
    return select === null ? [] : [[name, { ...pool, select }] as const]
  })
  const pools = Object.fromEntries(kept)
  return { ...record, pools, poolOrder: record.poolOrder.filter((name) => pools[name] !== undefined) }
}

/** Sets each other setting to null. */
export function withOnly(settings: PoolSettings, isKept: (setting: Setting) => boolean): PoolSettings {
  return { ...settings, ...Object.fromEntries(SETTINGS.filter((one) => !isKept(one)).map((one) => [one, null])) }
}

export function isOfHosts({ offerings }: PoolSettings): boolean {
  return offerings?.join() === HOST_OFFERING
}

/** No spec can have an empty list. The pool of a role needs no selector, because hosts name their roles. */
function isRoleSelector(select: Selector): boolean {
  return select.kind === 'machines' && select.names.length === 0
}

function isEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b)
}
