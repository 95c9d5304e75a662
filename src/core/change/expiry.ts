// Failures last, but progress expires. Otherwise, last month's work would count for today's "done".

import { isDown, isOutOfService, reachedBy } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { type Change, union } from '../model/change.ts'
import { keyOf, keysOf, type MachineKey } from '../model/machine-key.ts'
import { bootIdOf, nameOf, type PooledMachine } from '../model/member.ts'
import { addedMachines } from '../model/record.ts'
import type { JobSpec } from '../model/spec.ts'
import { isBegun, progressOf } from '../model/task-progress.ts'
import { changeAfter } from './lifecycle.ts'
import { isSameWork } from './named-jobs.ts'
import { isOld, lastProgressOf, lastWorkOf } from './progress-age.ts'

type Facts = Pick<GoalFacts<PooledMachine>, 'changes' | 'members' | 'record' | 'nowMs'>

const DAY_MS = 24 * 3_600_000
/** After this time, a trial no longer stands for the reboot of its nodes. */
const TRIAL_MS = DAY_MS

/** A reboot or a replacement has no state to compare, so its progress ends with time. */
export function withoutOldProgress(facts: Facts, { job = {} }: JobSpec): Change[] {
  const { changes, members, record, nowMs } = facts
  const spares = addedMachines(
    record.value.groups,
    members.map(({ machine }) => machine),
  )
  const isOldTrial = (change: Change): boolean =>
    isSameWork(change, job) &&
    job.limit === undefined &&
    change.provenAt !== null &&
    nowMs - Date.parse(change.provenAt) > TRIAL_MS
  return changes.map((change) => {
    if (change.kind !== 'reboot' && change.kind !== 'replace') return change
    if (!isOld(lastProgressOf(change, changes), nowMs) && !isOldTrial(change)) return change
    const inPool = members.filter(({ pool }) => pool === change.pool)
    // These machines must stay new, so that a rollout verifies them.
    const unverified = new Set(
      reachedBy(change, inPool, 'added').filter((one) => spares.has(one.machine.id) || isUnsettled(change, one)),
    )
    const again = inPool.filter((one) => !unverified.has(one))
    return dueAgain(inNewRound(change, again, facts), again)
  })
}

/** Begins the stages again. The machines in `again` count as untouched, unless the change must still answer for them. */
export function inNewRound(
  change: Change,
  again: readonly PooledMachine[],
  { changes, members, nowMs }: Facts,
): Change {
  return changeAfter('newRound', change, {
    served: new Set(keysOf(reachedBy(change, again).filter((one) => !isUnsettled(change, one)))),
    present: new Set(keysOf(members)),
    down: new Set(keysOf(members.filter(isDown))),
    hasRecentWork: !isOld(lastWorkOf(change), nowMs),
    lastProgressAt: lastProgressOf(change, changes),
  })
}

/** Makes these machines need the reboot or the replacement, whatever they have had. A task asks its hosts instead. */
export function dueAgain(change: Change, again: readonly PooledMachine[]): Change {
  if (change.kind === 'replace') {
    const due = Object.fromEntries(keysOf(again).map((key) => [key, '']))
    return { ...change, before: union(change.before, keysOf(again)), due: { ...change.due, ...due } }
  }
  if (change.kind !== 'reboot') return change
  const boots = again.map((one) => [keyOf(one.machine.id), keyOf(bootIdOf(one) ?? '')] as const)
  return { ...change, due: { ...change.due, ...Object.fromEntries(boots.filter(([key]) => key in change.due)) } }
}

/** Returns when each machine has had its turn in an earlier round. */
export function lastTurnsOf(changes: readonly Change[]): Map<MachineKey, number> {
  const turns = changes.flatMap((change) => change.turns ?? [])
  return new Map(turns.flatMap(({ at, machines }) => machines.map((key) => [key, Date.parse(at)] as const)))
}

/** True if a reached machine is unfinished, or may be the cause of the failure. */
function isUnsettled(change: Change, member: PooledMachine): boolean {
  if (change.provenAt !== null) return false
  if (isOutOfService(member) || isBegun(progressOf(change, member.machine.id))) return true
  const nodes = change.failure?.nodes
  return nodes !== undefined && (nodes.length === 0 || nodes.includes(nameOf(member)))
}
