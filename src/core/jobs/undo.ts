import { recordedGroups } from '../affinity-groups.js'
import { isOfferingDifference } from '../group-model.js'
import { isSameRollout } from '../holder.js'
import { isMarked, type Member, NO_SETTINGS, type PoolSettings } from '../model.js'
import type { ClusterRecord, LastChange, SettingsChange } from '../record.js'
import type { EffectivePool } from '../settings.js'
import type { Job } from '../spec.js'
import { differences } from '../strategies/rules.js'
import { isSame } from './last-change.js'
import type { PooledNodes } from './selection.js'

/** Gives the pools their settings from before `change`, and selects only the machines that must go back. */
export function withUndo(cluster: PooledNodes, change: LastChange | undefined): PooledNodes {
  const pools = cluster.pools.map((pool) => restoredPool(pool, cluster.members, change))
  return { ...cluster, pools, members: cluster.members.map((member) => toRestore(member, change)) }
}

/** Returns the old settings without the disk size, because a disk cannot shrink. */
export function wayBack({ from }: SettingsChange): PoolSettings {
  return { ...from, rootDiskGiB: null }
}

function changeOf({ machine, pool }: Member, change: LastChange | undefined): SettingsChange | undefined {
  return machine.group === undefined ? change?.pools[pool] : change?.models[machine.group]
}

function restoredPool(pool: EffectivePool, all: readonly Member[], change: LastChange | undefined): EffectivePool {
  const members = all.filter((member) => member.pool === pool.name)
  const own = change?.pools[pool.name]
  // With a stored size below that of a disk, every later rollout would skip the pool (CKS-04).
  if (own !== undefined)
    return { ...pool, asked: wayBack(own), settings: hasGrown(members, own) ? wayBack(own) : own.from }
  const [first, ...others] = members.map((member) => changeOf(member, change))
  const isShared = first !== undefined && others.every((other) => other && isSame(other.from, first.from))
  return isShared ? { ...pool, asked: wayBack(first), settings: wayBack(first) } : pool
}

function hasGrown(members: readonly Member[], { from: { rootDiskGiB } }: SettingsChange): boolean {
  return members.some(({ machine }) => (machine.rootDiskGiB ?? 0) > (rootDiskGiB ?? 0))
}

function toRestore(member: Member, change: LastChange | undefined): Member {
  const own = changeOf(member, change)
  const old = own === undefined ? NO_SETTINGS : wayBack(own)
  const back = differences(member.machine, { ...old, anyModel: true }).map(({ text }) => text)
  // Until the undo has restored the model, the provider compares its machines with the wrong model.
  const isRestored = (text: string): boolean =>
    isOfferingDifference(text) ? old.offerings !== null : text.startsWith('image ') && old.imageVersion !== undefined
  const behind = member.machine.behind?.filter((text) => !isRestored(text))
  const machine = behind === undefined ? member.machine : { ...member.machine, behind: [...back, ...behind] }
  if (member.whySkipped !== undefined) return { ...member, machine }
  const isUnfinished = own !== undefined && member.node !== null && isMarked(member.node.marks)
  if (back.length === 0) return { ...member, machine, ...(!isUnfinished && { isUnselected: true }) }
  const isBroken = member.node !== null && member.node.ready !== 'ready'
  return { ...member, machine, ...(isBroken && { isBroken }) }
}

/** Returns why noderoll cannot undo the last change at all. `holder` is the rollout that asks. */
export function undoRefusals(job: Job, { members }: PooledNodes, record: ClusterRecord, holder: string): string[] {
  const { lastChange } = record
  if (members.some(({ machine }) => machine.host !== undefined))
    return [
      'undo: noderoll stores no earlier release of hosts; start a rollout with the old folder in machines.release',
    ]
  const fix = 'write the old settings in the spec, and start a rollout'
  if (lastChange === undefined) return [`undo: noderoll has stored no change of this cluster; ${fix}`]
  if (job.undo === 'own' && !isSameRollout(lastChange.rollout, holder))
    return [`undo: this rollout changed no stored setting; to undo the change of ${lastChange.at}, run noderoll undo`]
  return Object.entries(lastChange.pools).flatMap(([name, change]) => {
    const now = record.pools[name]?.settings
    if (now === undefined || [change.to, change.from, wayBack(change)].some((one) => isSame(one, now))) return []
    return `undo: another client or an older noderoll has changed the settings of pool ${name} since ${lastChange.at}; ${fix}`
  })
}

/** Names the parts of the last change that noderoll cannot undo. */
export function undoWarnings({ members, pools }: PooledNodes, change: LastChange): string[] {
  const ofPools = Object.entries(change.pools).flatMap(([name, own]) => {
    const inPool = members.filter(({ pool }) => pool === name)
    const exists = pools.some((pool) => pool.name === name)
    const parts = exists ? [...lasting(own, hasGrown(inPool, own))] : ['the pool was removed']
    return parts.map((why) => `cannot undo in pool ${name}: ${why}`)
  })
  const ofModels = Object.entries(change.models).flatMap(([id, own]) => {
    const exists = members.some(({ machine }) => machine.group === id)
    const parts = exists ? [...lasting(own, true)] : ['it has no instance in a pool; restore its model yourself']
    return parts.map((why) => `cannot undo in scale set ${id}: ${why}`)
  })
  const again = `noderoll has already restored the settings from before ${change.at}; another undo only finishes the remaining nodes`
  return [...(change.isUndone ? [again] : []), ...ofPools, ...ofModels]
}

function* lasting({ from, to }: SettingsChange, isGrown: boolean): Iterable<string> {
  if (isGrown && to.rootDiskGiB !== null && to.rootDiskGiB > (from.rootDiskGiB ?? 0))
    yield `root disks cannot shrink from ${to.rootDiskGiB} GiB`
  if (from.offerings === null && to.offerings !== null)
    yield 'the machines had no common offering; write the wanted offering in the spec'
  if (from.imageVersion === undefined && to.imageVersion !== undefined)
    yield 'the model had no exact image version; write the wanted imageVersion in the spec'
  if (recordedGroups(from) === null && recordedGroups(to) !== null)
    yield 'the machines had no common affinity groups, so they stay in their new groups'
}
