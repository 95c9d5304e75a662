// An acceptance belongs to one change. But a machine that is down stays accepted in all changes, until it is Ready.

import { isDown, isOutOfService } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { type Change, union } from '../model/change.ts'
import { keyOf, keysOf, type MachineKey } from '../model/machine-key.ts'
import { isNamedIn, isOutOfDate, type Member, nameOf, type PooledMachine } from '../model/member.ts'
import type { ClusterRecord } from '../model/record.ts'
import type { JobSpec } from '../model/spec.ts'
import { isOwn } from './events.ts'

/** The keys of deleted machines stay, because a spec need not list all machines. */
const MOST_DEAD = 1_000

/** What a job makes of earlier acceptances. */
export interface AcceptedIn {
  /** The open and the closed changes whose aim the job shares. */
  readonly open: readonly Change[]
  readonly closed: readonly Change[]
  /** True if the job can bring this machine back although it is down. */
  mayRepair(member: Member): boolean
}

/** Skips the machines whose failure a person has accepted. An operator who names the node wants another try. */
export function withAccepted(facts: GoalFacts, { job }: JobSpec, same: AcceptedIn): readonly Member[] {
  const { changes, otherChanges = [], members } = facts
  const { deadMachines = [], closedChanges = [], rollout } = facts.record.value
  const ever = new Set([...deadMachines, ...acceptedBy([...changes, ...otherChanges, ...closedChanges])])
  const foundDown = new Set(changes.flatMap((one) => one.foundDown?.filter((key) => one.touched.includes(key)) ?? []))
  if (ever.size + foundDown.size === 0) return members
  const [open, closed] = [acceptedBy(same.open), acceptedBy(same.closed)]
  const running = acceptedBy(same.open.filter((change) => isOwn(change, rollout ?? '')))
  const isAccepted = (member: Member): boolean => {
    const key = keyOf(member.machine.id)
    // The change has not broken a machine that it found down. So to skip that machine is enough.
    if (member.whySkipped !== undefined)
      return ever.has(key) ? isOutOfService(member) : foundDown.has(key) && isDown(member)
    if (!ever.has(key)) return false
    if (deadMachines.includes(key) && hasLeftCluster(member)) return true
    if (isNamedIn(job?.nodes, member)) return false
    if (running.has(key)) return true
    if (deadMachines.includes(key) && !isDown(member)) return false
    if (open.has(key) || (closed.has(key) && (isOutOfDate(member) || isOutOfService(member)))) return true
    return isDown(member) && !same.mayRepair(member)
  }
  const accepted = new Set(members.filter(isAccepted))
  const deadHosts = new Set([...accepted].flatMap((one) => (one.machine.host && isDown(one) ? one.machine.name : [])))
  return members.map((member): Member => {
    if (!accepted.has(member) && !(deadHosts.has(member.machine.name) && isDown(member))) return member
    const why = isDown(member)
      ? 'it is down, and its failure was accepted; noderoll includes it again when it is Ready'
      : `its failure was accepted; to try it again, add --node ${nameOf(member)}, or the field nodes`
    return { ...member, isAccepted: true, whySkipped: member.whySkipped ?? why }
  })
}

/**
 * Stores the result of `withAccepted` at the start of a rollout. Its changes then skip the same machines to the end, and
 * answer for those that get another try.
 */
export function withAcceptedStored(
  record: ClusterRecord,
  members: readonly Member[],
  { job }: JobSpec,
  holder: string,
): ClusterRecord {
  const { deadMachines = [], changes = [], closedChanges } = record
  const isTried = (member: Member): boolean =>
    member.whySkipped === undefined &&
    (deadMachines.includes(keyOf(member.machine.id)) || isNamedIn(job?.nodes, member))
  const [tried, accepted] = [new Set(keysOf(members.filter(isTried))), members.filter((one) => one.isAccepted)]
  const revived = new Set(keysOf(members.filter((one) => !isDown(one))).filter((key) => deadMachines.includes(key)))
  const updated = (change: Change): Change => {
    const isOurs = isOwn(change, holder)
    // Without its acceptance, the unfinished host of another task would refuse all other jobs.
    const isOver = (key: MachineKey): boolean =>
      tried.has(key) && (isOurs || (revived.has(key) && change.kind !== 'task'))
    const added = isOurs ? keysOf(accepted.filter(({ pool }) => pool === change.pool)) : []
    const machines = union(change.accepted.machines, added).filter((key) => !isOver(key))
    return { ...change, accepted: { ...change.accepted, machines } }
  }
  const rest = {
    ...record,
    changes: changes.map(updated),
    ...(closedChanges && { closedChanges: closedChanges.map(updated) }),
    ...(record.deadMachines && { deadMachines: deadMachines.filter((key) => !tried.has(key)) }),
  }
  return withDead(rest, keysOf(accepted.filter(isDown)))
}

export function withDead(record: ClusterRecord, keys: readonly MachineKey[]): ClusterRecord {
  if (keys.length === 0) return record
  return { ...record, deadMachines: union(record.deadMachines ?? [], keys).slice(-MOST_DEAD) }
}

/** Without a Node, noderoll can start a stopped machine, or replace one of a group. It can do nothing for others. */
function hasLeftCluster({ node, machine, type }: PooledMachine): boolean {
  return node === null && type === 'worker' && machine.power !== 'stopped' && machine.group === undefined
}

function acceptedBy(changes: readonly Change[]): Set<MachineKey> {
  return new Set(changes.flatMap(({ accepted }) => accepted.machines))
}
