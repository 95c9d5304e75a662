import { reachOf } from '../cluster/reach.js'
import { type Finding, refusal, warning } from '../findings/finding.js'
import { knownBehind } from '../groups/bootstrap.js'
import { type Change, hasWayBack } from '../model/change.js'
import type { Difference } from '../model/difference.js'
import { isSameRollout } from '../model/holder.js'
import { hasModelOrRelease } from '../model/machine.js'
import { isMarked } from '../model/marks.js'
import type { Member, PooledMachine } from '../model/member.js'
import { NO_SETTINGS, type PoolSettings, type SettingsChange } from '../model/pool.js'
import type { ClusterRecord, LastChange } from '../model/record.js'
import type { JobSpec } from '../model/spec.js'
import { recordedGroups } from '../pools/affinity-groups.js'
import { settingDifferences } from '../pools/differences.js'
import { type EffectivePool, type PooledNodes, poolsToStore, settingsOfPool } from '../pools/settings.js'
import { SPEC_HOLDS_UNDONE } from '../remedies/for-changes.js'
import { sayNames } from '../text/lists.js'
import type { Goal, GoalFacts } from './goal.js'
import { changeToUndo, isSame } from './last-change.js'
import { needOf } from './need.js'
import { leftOutWarnings } from './selection.js'
import { settings } from './settings.js'

/** Gives the pools their settings from before the last change, and selects only the machines that must go back. */
export const undo: Goal = {
  ...settings,
  isAskedBy: (job) => job.undo !== undefined,
  does: () => 'undo the last change of',
  appliesSpecSettings: false,
  carriesOtherPools: false,
  askedPools: (pools, record) =>
    pools
      .filter(({ name }) => record.pools[name] !== undefined)
      .map((pool) => ({ ...pool, select: null, asked: NO_SETTINGS })),
  assess: (facts, spec) => {
    const { members, outsiders } = facts
    const change = changeToUndo(facts, spec)
    const pools = facts.pools.map((pool) => restoredPool(pool, members, change))
    const isSpared = sparedBy(facts.changes)
    const restored = members.map((member) => {
      const back = toRestore(member, settingsOfPool(pools, member.pool), changeOf(member, change), facts.record.value)
      return isSpared(member) && back.whySkipped === undefined
        ? { ...member, need: back.need, isUnselected: true as const }
        : back
    })
    return { pools, outsiders, members: restored }
  },
  mayRepair: (facts, spec, member) => {
    const own = changeOf(member, changeToUndo(facts, spec))
    return own !== undefined && settingDifferences(member.machine, own.to).length === 0
  },
  refusals: (facts, spec, holder) => [
    // The rollout has checked its selection before its change.
    ...(spec.job?.undo === 'own' ? [] : settings.refusals(facts, spec, holder)),
    ...undoRefusals(facts, spec, holder),
  ],
  *warnings(facts, spec) {
    const change = changeToUndo(facts, spec)
    yield* leftOutWarnings(facts, spec, spec.job?.nodes ? 'change' : null)
    if (change) yield* undoWarnings(facts, change)
    if (change && spec.job?.undo === 'last') yield* stillInSpec(facts, spec, change)
  },
  wanted: (facts, spec, { name }) => {
    const change = changeToUndo(facts, spec)
    const isOfPool = ([id]: readonly [string, unknown]): boolean =>
      facts.members.some(({ pool, machine }) => pool === name && machine.group?.id === id)
    const models = Object.fromEntries(Object.entries(change?.models ?? {}).filter(isOfPool))
    const wanted = { settings: change?.pools[name] ?? null, models, isUndone: true }
    return hasWayBack(wanted) ? wanted : null
  },
  modelSettings: (facts, spec, groupId) => {
    const change = changeToUndo(facts, spec)?.models[groupId]
    return change === undefined ? settings.modelSettings(facts, spec, groupId) : [wayBack(change)]
  },
  recordAtStart: (facts, spec) => {
    const change = changeToUndo(facts, spec)
    return { ...poolsToStore(facts.pools), ...(change && { lastChange: { ...change, isUndone: true } }) }
  },
}

/** An open change knows its machines. The undo leaves all others as they are. */
function sparedBy(changes: readonly Change[]): (member: PooledMachine) => boolean {
  const reaches = new Map(changes.filter(hasWayBack).map((change) => [change.pool, reachOf(change)]))
  return ({ pool, machine }) => reaches.has(pool) && reaches.get(pool)?.(machine) === undefined
}

/** Returns the old settings without the disk size, because a disk cannot shrink. */
function wayBack({ from }: SettingsChange): PoolSettings {
  return { ...from, rootDiskGiB: null }
}

function changeOf({ machine, pool }: PooledMachine, change: LastChange | undefined): SettingsChange | undefined {
  return machine.group === undefined ? change?.pools[pool] : change?.models[machine.group.id]
}

function restoredPool(
  pool: EffectivePool,
  all: readonly PooledMachine[],
  change: LastChange | undefined,
): EffectivePool {
  const members = all.filter((member) => member.pool === pool.name)
  const own = change?.pools[pool.name]
  // With a stored size below that of a disk, every later rollout would skip the pool (CKS-04).
  if (own !== undefined)
    return { ...pool, asked: wayBack(own), settings: hasGrown(members, own) ? wayBack(own) : own.from }
  const [first, ...others] = members.map((member) => changeOf(member, change))
  const isShared = first !== undefined && others.every((other) => other && isSame(other.from, first.from))
  return isShared ? { ...pool, asked: wayBack(first), settings: wayBack(first) } : pool
}

function hasGrown(members: readonly PooledMachine[], { from: { rootDiskGiB } }: SettingsChange): boolean {
  return members.some(({ machine }) => (machine.rootDiskGiB ?? 0) > (rootDiskGiB ?? 0))
}

/** `own` is the change that this machine takes back. Without it, the undo does not select the machine. */
function toRestore(
  member: PooledMachine,
  wants: PoolSettings,
  own: SettingsChange | undefined,
  { bootstrap }: ClusterRecord,
): Member {
  const { machine, node } = member
  const old = own === undefined ? NO_SETTINGS : wayBack(own)
  const back = settingDifferences(machine, old)
  // Until the undo has restored the model, the provider compares its machines with the wrong model.
  const isRestored = ({ kind }: Difference): boolean =>
    kind === 'offerings' ? old.offerings !== null : kind === 'imageVersion' && old.imageVersion !== undefined
  const others = knownBehind(machine, bootstrap).filter((difference) => !isRestored(difference))
  const need = needOf(machine, wants, hasModelOrRelease(machine) ? [...back, ...others] : [])
  if (member.whySkipped !== undefined) return { ...member, need }
  const isUnfinished = own !== undefined && node !== null && isMarked(node.marks)
  if (back.length === 0) return { ...member, need, ...(!isUnfinished && { isUnselected: true }) }
  const isBroken = node !== null && node.ready !== 'ready'
  return { ...member, need, ...(isBroken && { isBroken }) }
}

/** Returns why noderoll cannot undo the last change at all. `holder` is the rollout that asks. */
function undoRefusals(facts: GoalFacts, spec: JobSpec, holder: string): Finding[] {
  const [{ members }, record, { job }] = [facts, facts.record.value, spec]
  const lastChange = changeToUndo(facts, spec)
  if (members.some(({ machine }) => machine.host !== undefined))
    return [
      refusal(
        'noUndoOfHosts',
        'undo',
        'undo: noderoll cannot undo a change of hosts',
        'After a patch or another task, run a task of your own that installs the old versions (docs/tasks.md). After an update of services, start a rollout with the old folder in machines.release',
      ),
    ]
  const fix = 'write the old settings in the spec, and start a rollout'
  if (lastChange === undefined)
    return [refusal('nothingToUndo', 'undo', 'undo: noderoll has stored no change of this cluster', fix)]
  if (job?.undo === 'own' && !isSameRollout(lastChange.rollout, holder))
    return [
      refusal(
        'nothingToUndo',
        'undo',
        'undo: this rollout changed no stored setting',
        `to undo the change of ${lastChange.at}, run noderoll undo --file SPEC (undo: true)`,
      ),
    ]
  const changed = facts.pools.filter((pool) => undo.wanted(facts, spec, pool) !== null).map(({ name }) => name)
  const named = spec.pools?.map(({ name }) => name) ?? []
  if (job?.undo === 'last' && changed.length > 0 && named.length > 0 && !named.some((name) => changed.includes(name)))
    return [
      refusal(
        'undoOfOtherPools',
        sayNames(changed),
        `undo: the last change is of ${sayNames(changed)}, which this spec does not name`,
        `use the spec of that change, or ${fix}`,
      ),
    ]
  return Object.entries(lastChange.pools).flatMap(([name, change]) => {
    const now = record.pools[name]?.settings
    // The last change lacks a setting that the provider has refused, and the open change still has it.
    const known = [change, record.lastChange?.pools[name] ?? change].flatMap((one) => [one.to, one.from, wayBack(one)])
    if (now === undefined || known.some((one) => isSame(one, now))) return []
    return refusal(
      'settingsChangedSince',
      name,
      `undo: another client or an older noderoll has changed the settings of pool ${name} since ${lastChange.at}`,
      fix,
    )
  })
}

/** An undo does not edit the file, so the next rollout of this spec would repeat the change. */
function stillInSpec({ members }: PooledNodes, { pools = [] }: JobSpec, change: LastChange): Finding[] {
  return pools.flatMap(({ name, asked }) => {
    const own = new Set(members.flatMap((member) => (member.pool === name && changeOf(member, change)) || []))
    const edits = new Set([...own].flatMap((one) => [...editsBack(name, asked, one)]))
    const reason = `${SPEC_HOLDS_UNDONE} of pool ${name}, so its next rollout would repeat it`
    return edits.size === 0 ? [] : warning('specHoldsUndone', name, reason, `set ${[...edits].join(', and ')}`)
  })
}

function* editsBack(pool: string, asked: PoolSettings, { from, to }: SettingsChange): Iterable<string> {
  for (const key of ['offerings', 'imageVersion', 'affinityGroups'] as const) {
    const [wants = [], old = [], undone = []] = [asked, from, to].map((one) => [one[key] ?? []].flat())
    const acceptsOld = old.every((one) => wants.includes(one)) && (key === 'offerings' || old.length === wants.length)
    if (old.length === 0 || acceptsOld || !undone.some((one) => wants.includes(one))) continue
    const value = old.length > 1 || key === 'affinityGroups' ? `[${old.join(', ')}]` : old[0]
    yield `pools.${pool}.${key === 'offerings' ? 'offering' : key} to ${value}`
  }
}

/** Names the parts of the last change that noderoll cannot undo. */
function undoWarnings({ members, pools }: PooledNodes, change: LastChange): Finding[] {
  const ofPools = Object.entries(change.pools).flatMap(([name, own]) => {
    const inPool = members.filter(({ pool }) => pool === name)
    const exists = pools.some((pool) => pool.name === name)
    const parts = exists ? [...lasting(own, hasGrown(inPool, own))] : ['the pool was removed']
    return parts.map((why) => warning('undoIncomplete', name, `cannot undo in pool ${name}: ${why}`))
  })
  const ofModels = Object.entries(change.models).flatMap(([id, own]) => {
    const exists = members.some(({ machine }) => machine.group?.id === id)
    const parts = exists ? [...lasting(own, true)] : ['it has no instance in a pool; restore its model yourself']
    return parts.map((why) => warning('undoIncomplete', id, `cannot undo in scale set ${id}: ${why}`))
  })
  const again = warning(
    'alreadyUndone',
    'undo',
    `noderoll has already restored the settings from before ${change.at}; another undo only finishes the remaining nodes`,
  )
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
