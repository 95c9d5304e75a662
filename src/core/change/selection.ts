import type { Member } from '../model/member.js'
import { isOutOfDate, nameOf } from '../model/member.js'
import { addedMachines, type ClusterRecord } from '../record.js'
import { isIncluded, type JobSpec } from '../spec.js'
import type { Change } from './change.js'
import { keyOf } from './machine-key.js'
import { reachOf } from './reach.js'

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
  return members.map((member): Member => {
    const { change, reach } = reaches.find((one) => one.reach(member.machine) !== undefined) ?? {}
    if (change === undefined || reach === undefined)
      return spec.settles && member.whySkipped === undefined ? { ...member, isUnselected: true } : member
    const reached = { ...member, reach: reach(member.machine) }
    if (isAccepted(change, member, spec))
      return {
        ...reached,
        whySkipped: member.whySkipped ?? 'its failure was accepted; name it with --node to try again',
      }
    // Without the wanted settings, a failed node would only fail again, and keep the selected nodes from their repair.
    const isLeftFailed = change.failure !== null && member.isUnselected && member.machine.power === 'running'
    if (isLeftFailed && isOutOfDate(member)) return { ...reached, whySkipped: 'it has failed, and is not selected' }
    const isInherited = spec.settles === true || change.rollout === null
    // A spare that was never verified may be bad although it is Ready. It must not stand in for another machine.
    const isSuspect = reached.reach === 'added' && (member.node === null || spares.has(member.machine.id))
    const isDown = member.node !== null && member.node.ready !== 'ready'
    const isBroken = isInherited && isOutOfDate(member) && isIncluded(spec.only, member) && (isSuspect || isDown)
    return isBroken ? { ...reached, isBroken } : reached
  })
}

/** An operator who names the node wants another try. */
function isAccepted({ accepted }: Change, member: Member, { job }: JobSpec): boolean {
  const isNamed = [nameOf(member), member.machine.name].some((name) => job?.nodes?.includes(name))
  return !isNamed && accepted.machines.includes(keyOf(member.machine.id))
}
