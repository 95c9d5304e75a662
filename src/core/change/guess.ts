// Version 0.3.0 did not store whether its last change was finished. An open change from that time is a guess. A guess
// serves only a retry or an undo of the same settings: no other change may return to its old settings.

import { hasTraces, reachedBy } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { isSame, requestedChange } from '../goals/last-change.ts'
import { goalOf } from '../goals/table.ts'
import { type Change, hasWayBack } from '../model/change.ts'
import type { Machine } from '../model/machine.ts'
import { keyOf } from '../model/machine-key.ts'
import { isMarked } from '../model/marks.ts'
import { nameOf, type PooledMachine } from '../model/member.ts'
import type { PoolSettings, SettingsChange } from '../model/pool.ts'
import type { ClusterRecord, LastChange } from '../model/record.ts'
import type { JobSpec } from '../model/spec.ts'
import { settingDifferences } from '../pools/differences.ts'
import { withLater } from './earlier-settings.ts'

/** The last change counts as open if a machine of the pool still has the settings from before it. */
export function guessedChange(
  start: Change,
  { changes, lastChange }: ClusterRecord,
  members: readonly PooledMachine[],
): Change | null {
  if (changes !== undefined || lastChange === undefined || lastChange.isUndone) return null
  const models = Object.entries(lastChange.models).filter(([id]) =>
    members.some(({ machine }) => machine.group?.id === id),
  )
  const change: Change = {
    ...start,
    since: lastChange.at,
    origin: 'guess',
    settings: lastChange.pools[start.pool] ?? null,
    models: Object.fromEntries(models),
  }
  const isOld = ({ machine }: PooledMachine): boolean => has(machine, change, 'from') && !has(machine, change, 'to')
  if (!members.some(isOld)) return null
  const touched = members.filter((member) => !isOld(member) || (member.node?.marks.acting ?? null) !== null)
  return { ...change, touched: touched.map(({ machine }) => keyOf(machine.id)) }
}

/** Ends the guess of each pool for which this request has new settings, so that they cannot inherit its way back. */
export function withoutReplacedGuesses(
  facts: Omit<GoalFacts<PooledMachine>, 'signals'>,
  spec: JobSpec,
): readonly Change[] {
  if (spec.job?.undo || goalOf(spec).kind(spec) !== 'settings') return facts.changes
  return facts.changes.map((change) => {
    const pool = change.origin === 'guess' && facts.pools.find(({ name }) => name === change.pool)
    return pool && hasWayBack(requestedChange(facts, pool)) ? withoutGuess(change, facts.members) : change
  })
}

/** Takes the guessed change as finished. If rollouts have left traces in it, its machines still get their checks. */
function withoutGuess(change: Change, members: readonly PooledMachine[]): Change {
  const rest: Change = { ...change, origin: 'rollout', settings: null, models: {}, isUndone: false, touched: [] }
  return hasTraces(rest, members) ? { ...rest, touched: change.touched } : rest
}

/** Ends a stored guess once there is a later change. Also finds the guesses that version 0.4.0 stored as facts. */
export function withGuessContained(
  change: Change,
  last: LastChange | undefined,
  members: readonly PooledMachine[],
): Change {
  if (change.origin === 'rollout') return change
  if (!hasWayBack(change)) return { ...change, origin: 'rollout' }
  if (change.origin === undefined && !looksGuessed(change, last, members)) return withoutEarlierChange(change, members)
  return isPartOf(change, last) ? { ...change, origin: 'guess' } : withoutGuess(change, members)
}

/** The undo of a closed change reads `lastChange`. So a corrected way back must also get there. */
export function withWaysBack(last: LastChange, changes: readonly Change[]): LastChange {
  const [pools, models] = [{ ...last.pools }, { ...last.models }]
  const correct = (all: Record<string, SettingsChange>, key: string, open: SettingsChange | null): void => {
    const stored = all[key]
    if (!open || !stored || !isSame(stored.to, open.to)) return
    const catchesUp = isSame(open.from, open.to) && open.earlier !== undefined
    all[key] = catchesUp ? withLater(stored, open) : open
  }
  for (const change of changes) {
    correct(pools, change.pool, change.settings)
    for (const [id, model] of Object.entries(change.models)) correct(models, id, model)
  }
  return { ...last, pools, models }
}

/** A rollout opens its change with a spec, and before it writes `lastChange`. Its work on a node leaves traces. */
function looksGuessed(change: Change, last: LastChange | undefined, members: readonly PooledMachine[]): boolean {
  const { isUndone, specPools, since, touched, workloads, stage, failure } = change
  if (isUndone) return false
  if (specPools.length === 0 || since === last?.at) return true
  const hasFailedNode = reachedBy(change, members).some((member) => failure?.nodes.includes(nameOf(member)))
  const hasWorked = workloads.length + stage.machines.length > 0 || hasFailedNode
  return touched.length > 0 && !hasWorked && !isPartOf(change, last)
}

function isPartOf({ pool, settings, models }: Change, last: LastChange | undefined): boolean {
  const pairs = [[settings, last?.pools[pool]], ...Object.keys(models).map((id) => [models[id], last?.models[id]])]
  return pairs.some(([own, stored]) => own && stored && isSame(own.from, stored.from))
}

/**
 * Version 0.4.0 let new settings inherit a guess. The machines of that guess count as touched, but serve with neither
 * the old nor the new settings. They show the true old settings.
 */
function withoutEarlierChange(change: Change, members: readonly PooledMachine[]): Change {
  const earlier = reachedBy(change, members, 'touched')
    .filter(
      (member) => !(member.node && isMarked(member.node.marks)) && !change.failure?.nodes.includes(nameOf(member)),
    )
    .map(({ machine }) => machine)
    .filter(({ id, group }) => group === undefined || change.before.includes(keyOf(id)))
    .filter((machine) => partFor(machine, change) && !has(machine, change, 'from') && !has(machine, change, 'to'))
  const corrected = (part: SettingsChange): SettingsChange => {
    const seen = earlier.filter((one) => partFor(one, change) === part).map((one) => asOn(one, part.from))
    return { ...part, from: mostCommon(seen) ?? part.from }
  }
  const keys = new Set(earlier.map(({ id }) => keyOf(id)))
  return {
    ...change,
    origin: 'rollout',
    settings: change.settings && corrected(change.settings),
    models: Object.fromEntries(Object.entries(change.models).map(([id, model]) => [id, corrected(model)])),
    touched: change.touched.filter((key) => !keys.has(key)),
  }
}

function partFor({ group }: Machine, { settings, models }: Change): SettingsChange | null {
  return group === undefined ? settings : (models[group.id] ?? null)
}

function has(machine: Machine, change: Change, side: 'from' | 'to'): boolean {
  const part = partFor(machine, change)
  return part !== null && settingDifferences(machine, part[side]).length === 0
}

/** Replaces each setting that the machine lacks by the value that it has. */
function asOn(machine: Machine, settings: PoolSettings): PoolSettings {
  const own = settingDifferences(machine, settings).map(({ kind, has }) => [kind, kind === 'offerings' ? [has] : has])
  return { ...settings, ...Object.fromEntries(own) }
}

function mostCommon(all: readonly PoolSettings[]): PoolSettings | undefined {
  const counts = new Map<string, { readonly settings: PoolSettings; readonly count: number }>()
  for (const settings of all) {
    const key = JSON.stringify(settings)
    counts.set(key, { settings, count: (counts.get(key)?.count ?? 0) + 1 })
  }
  return [...counts.values()].sort((a, b) => b.count - a.count)[0]?.settings
}
