import { isOutOfService, reachedBy, reachOf } from '../cluster/reach.ts'
import { type Change, sayKind } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import type { Member } from '../model/member.ts'
import { isOutOfDate } from '../model/member.ts'
import { addedMachines, type ClusterRecord } from '../model/record.ts'
import { isIncluded, type JobSpec } from '../model/spec.ts'
import { isHalfChanged } from '../model/task-progress.ts'
import { lastTurnsOf } from './expiry.ts'

/**
 * Shows on each member what its open change knows about it. A rollout that settles a change selects only the machines
 * that the change has reached, so that it reaches no further machine.
 */
export function withChanges(
  members: readonly Member[],
  changes: readonly Change[],
  { groups }: ClusterRecord,
  spec: JobSpec,
): readonly Member[] {
  const reaches = changes.map((change) => ({ change, reach: reachOf(change) }))
  const spares = addedMachines(
    groups,
    members.map(({ machine }) => machine),
  )
  return withLastTurns(members, changes).map((member): Member => {
    const { change, reach } = reaches.find((one) => one.reach(member.machine) !== undefined) ?? {}
    if (change === undefined || reach === undefined)
      return spec.settles && member.whySkipped === undefined && !member.isUnselected
        ? { ...member, isUnselected: true, isDeferred: true }
        : member
    const reached = { ...member, reach: reach(member.machine) }
    if (member.isAccepted) return reached
    // Without the wanted settings, a failed node would only fail again, and keep the selected nodes from their repair.
    const isLeftFailed = change.failure !== null && member.isUnselected && member.machine.power === 'running'
    const state = member.node?.marks.failure ? 'it has failed' : 'it is part of a failed change'
    if (isLeftFailed && isOutOfDate(member)) return { ...reached, whySkipped: `${state}, and is not selected` }
    const isInherited = spec.settles === true || change.rollout === null
    // A spare that was never verified may be bad although it is Ready. It must not stand in for another machine.
    const isSuspect = reached.reach === 'added' && (member.node === null || spares.has(member.machine.id))
    const isDown = member.node !== null && member.node.ready !== 'ready'
    const isBroken = isInherited && isOutOfDate(member) && isIncluded(spec.only, member) && (isSuspect || isDown)
    return isBroken ? { ...reached, isBroken } : reached
  })
}

/** A job for named nodes leaves the failed nodes of other changes to these changes. */
export function besideOtherChanges(members: readonly Member[], others: readonly Change[]): readonly Member[] {
  const owners = new Map<Member, Change>()
  for (const change of others)
    for (const member of reachedBy(change, members))
      if (isHalfChanged(change, member.machine.id) || (change.failure !== null && isOutOfService(member)))
        owners.set(member, change)
  return members.map((member) => {
    const owner = member.isUnselected && member.whySkipped === undefined && owners.get(member)
    return owner ? { ...member, whySkipped: `${sayKind(owner)} has left it unfinished` } : member
  })
}

function withLastTurns(members: readonly Member[], changes: readonly Change[]): readonly Member[] {
  const turns = lastTurnsOf(changes)
  if (turns.size === 0) return members
  const turnOf = ({ machine }: Member): number | undefined => turns.get(keyOf(machine.id))
  const latestIn = (name: string): number => Math.max(...members.map((one) => (one.pool === name && turnOf(one)) || 0))
  // However long it has waited, a host that keeps its kernel must not become the canary of its pool.
  return members.map((one) => ({ ...one, lastTurnMs: one.keepsKernel ? latestIn(one.pool) : turnOf(one) }))
}
