import { hasRebooted, reachOf } from '../cluster/reach.ts'
import type { Baseline } from '../model/baseline.ts'
import { type Change, type ChangeKind, changeIn, newChange, union } from '../model/change.ts'
import { isSameRollout } from '../model/holder.ts'
import type { Machine } from '../model/machine.ts'
import { keyOf, keysOf } from '../model/machine-key.ts'
import { isMarked } from '../model/marks.ts'
import type { PooledMachine } from '../model/member.ts'
import { addedMachines, type ClusterRecord } from '../model/record.ts'
import { guessedChange, withGuessContained, withWaysBack } from './guess.ts'

/** Returns the open changes. Releases had none, so this also reads what they stored in `lastChange`, `reboot` and `unverified`. */
export function changesOf(record: ClusterRecord, members: readonly PooledMachine[], nowMs: number): readonly Change[] {
  let changes = (record.changes ?? []).map((change) => withGuessContained(change, record.lastChange, members))
  if (record.changes !== undefined && !record.reboot && !record.unverified) return changes
  for (const pool of new Set(members.map((member) => member.pool))) {
    const inPool = members.filter((member) => member.pool === pool)
    for (const [kind, read] of READERS) {
      const stored = changeIn(changes, pool, kind)
      const start = stored ?? { ...newChange(pool, kind, new Date(nowMs).toISOString()), rollout: record.rollout }
      const change = read(start, record, inPool)
      if (change !== null) changes = [...changes.filter((one) => one !== stored), change]
    }
  }
  return changes
}

/** Returns the record with these changes, and without the keys that they replace. */
export function withStoredChanges(
  record: ClusterRecord,
  changes: readonly Change[],
  machines: readonly Machine[],
): ClusterRecord {
  // A spec can leave out scale sets. Their machines wait for a spec that lists them.
  const unseen = record.unverified?.filter((id) => !machines.some((machine) => machine.id === id)) ?? []
  const needsPeers = unseen.length > 0 || changes.some(({ groups }) => groups.length > 0)
  const baselines = record.baselines?.filter(({ at }) => changes.some(({ baseline }) => baseline === at))
  return {
    ...record,
    changes,
    ...(baselines && { baselines: baselines.length === 0 ? null : baselines }),
    ...(record.lastChange && { lastChange: withWaysBack(record.lastChange, changes) }),
    ...(record.reboot && { reboot: null }),
    ...(record.unverified && { unverified: unseen.length === 0 ? null : unseen }),
    ...(record.peers && !needsPeers && { peers: null }),
  }
}

/** 0.6.0 mixed the nodes of `failedFirst` with the keys of pods and templates. Only the nodes can tell them apart. */
export function withTodaysBaselines(record: ClusterRecord, nodes: readonly { readonly name: string }[]): ClusterRecord {
  const stored: readonly BaselineWithExcuses[] = record.baselines ?? []
  if (stored.every(({ excuses = {} }) => Object.keys(excuses).length === 0)) return record
  const names = new Set(nodes.map(({ name }) => keyOf(name)))
  const baselines = stored.map(({ excuses = {}, ...baseline }): Baseline => {
    const found = Object.entries(excuses).map(([id, keys]) => [id, keys.filter((key) => names.has(key))] as const)
    const ofNodes = Object.fromEntries(found.filter(([, keys]) => keys.length > 0))
    return { ...baseline, failedFirst: { ...ofNodes, ...baseline.failedFirst } }
  })
  return { ...record, baselines }
}

interface BaselineWithExcuses extends Baseline {
  readonly excuses?: Baseline['failedFirst']
}

/** Returns the ids of the machines that a change has created. They may lack a Node. */
export function createdMachines(record: ClusterRecord, machines: readonly Machine[]): Set<string> {
  const reaches = (record.changes ?? []).map((change) => reachOf({ ...change, touched: [] }))
  const created = machines.filter((machine) => reaches.some((reach) => reach(machine) === 'added'))
  return new Set([
    ...created.map(({ id }) => id),
    ...addedMachines(record.groups, machines),
    ...(record.unverified ?? []),
  ])
}

type Reader = (start: Change, record: ClusterRecord, members: readonly PooledMachine[]) => Change | null

const fromUnverified: Reader = (start, { changes, unverified, groups }, members) => {
  const added = addedMachines(
    changes === undefined ? groups : undefined,
    members.map(({ machine }) => machine),
  )
  const fresh = members.filter(({ machine: { id } }) => added.has(id) || unverified?.includes(id))
  if (fresh.length === 0) return null
  const keys = new Set(keysOf(fresh))
  const isProven = (key: string): boolean => !keys.has(key)
  return {
    ...start,
    groups: union(
      start.groups,
      members.flatMap(({ machine }) => machine.group?.id ?? []),
    ),
    before: union(start.before, keysOf(members)).filter(isProven),
    touched: start.touched.filter(isProven),
  }
}

const fromReboot: Reader = (start, record, members) => {
  const due = members.flatMap(({ machine: { id } }) => {
    const bootId = record.reboot?.bootIds[id]
    return bootId === undefined ? [] : [[keyOf(id), keyOf(bootId)] as const]
  })
  if (due.length === 0) return null
  const change = { ...ofReboot(start, record), due: Object.fromEntries(due) }
  const begun = members.filter((member) => hasRebooted(change, member) || (member.node && isMarked(member.node.marks)))
  return { ...change, touched: keysOf(begun) }
}

const fromReplace: Reader = (start, record, members) => {
  const replaces = new Set(record.reboot?.replaces)
  const old = keysOf(members.filter(({ machine }) => replaces.has(machine.id)))
  const groups = union(members.flatMap(({ machine }) => machine.group?.id ?? []))
  if (replaces.size === 0 || groups.length === 0) return null
  const fresh = members.filter(({ machine }) => !replaces.has(machine.id) && !record.unverified?.includes(machine.id))
  const due = Object.fromEntries(old.map((key) => [key, '']))
  return { ...ofReboot(start, record), groups, before: old, due, touched: keysOf(fresh) }
}

/** A reboot without `endsWith` was a trial with `limit`, or has paused for a reboot of other nodes. */
function ofReboot(start: Change, { reboot, rollout }: ClusterRecord): Change {
  const endsWith = reboot?.endsWith ?? null
  const isTrial = endsWith === null && rollout === null
  return {
    ...start,
    rollout: isSameRollout(endsWith, rollout) ? rollout : null,
    provenAt: isTrial ? start.since : null,
  }
}

const READERS: readonly (readonly [ChangeKind, Reader])[] = [
  ['settings', guessedChange],
  ['settings', fromUnverified],
  ['reboot', fromReboot],
  ['replace', fromReplace],
]
