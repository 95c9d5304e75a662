import type { Position, RunningNode } from '../../model/batch.ts'
import { isBeingDeleted } from '../../model/machine.ts'
import { isMarked } from '../../model/marks.ts'
import { type Member, nameOf } from '../../model/member.ts'
import type { NodeRecord } from '../../model/node.ts'
import { addedMachines } from '../../model/record.ts'
import type { Fleet, TooMany } from '../../pools/budget.ts'
import { whyUnfitForPods } from '../../safety/fit-for-pods.ts'
import { sayNames } from '../../text/lists.ts'
import { type SurgeBounds, surgeBounds } from './surge-bounds.ts'
import { withinZones } from './zone-bounds.ts'

/** An old machine that noderoll is replacing. If `surge` is true, noderoll adds a machine before the drain. */
export type Replacing = Pick<RunningNode, 'machineId' | 'surge'>

/** A pool whose old machines noderoll replaces. */
export interface ReplacePool {
  readonly members: readonly Member[]
  /** The old machines that noderoll has not begun to replace, in the order of the rollout. */
  readonly old: readonly Member[]
  /** The machines that noderoll is replacing. Includes nodes in quarantine, because they count towards the limits. */
  readonly running: readonly Replacing[]
  readonly bounds: SurgeBounds
  /** Up-to-date machines that are stopped or were dead before, and that noderoll has not added. No replacement waits for them. */
  readonly stopped?: readonly Member[]
}

/** Returns the state of the pool `name`. `group` is a group of this pool that may have no machines now. */
export function replacePoolNow(fleet: Fleet, position: Position, name: string, group?: string): ReplacePool {
  const { pools, members: all, groups = {}, running = [] } = fleet
  const members = all.filter(({ pool }) => pool === name)
  const isOurs = (id: string) => id === group || members.some(({ machine }) => machine.group?.id === id)
  const recorded = Object.entries(groups).flatMap(([id, { wanted }]) => (isOurs(id) ? [wanted] : []))
  const others = members.filter(({ machine }) => machine.group === undefined || groups[machine.group.id] === undefined)
  const wanted = recorded.reduce((sum, count) => sum + count, others.length)
  const asked = surgeBounds(pools.find((pool) => pool.name === name) ?? { name }, wanted, position)
  const bounds = withinZones(asked, fleet, position, name)

  const idle = members.filter(({ machine }) => !running.some(({ machineId }) => machineId === machine.id))
  const quarantined = idle.filter(({ node }) => node?.marks.quarantine)
  const blocked = quarantined.map(({ machine }) => ({ machineId: machine.id, surge: bounds.surge > 0 }))
  const old = idle.filter((member) => isOld(member) && !quarantined.includes(member))
  const added = addedMachines(
    groups,
    members.map(({ machine }) => machine),
  )
  const stopped = idle.filter(
    (one) => !isOld(one) && (one.machine.power === 'stopped' || isDeadByItself(one)) && !added.has(one.machine.id),
  )
  return { members, old, running: [...running, ...blocked], bounds, stopped }
}

/** True for a node that is not Ready, and that this rollout neither has changed nor will replace. */
function isDeadByItself({ node, reach, isUnselected, whySkipped, machine }: Member): boolean {
  const isLeftAlone = reach === undefined && (isUnselected || whySkipped !== undefined || isCordonedByNoderoll(node))
  return isLeftAlone && node !== null && node.ready !== 'ready' && !isBeingDeleted(machine)
}

/** True if a new machine from the model of the group would be better than this one. */
export function isOld({ need }: Member): boolean {
  return need.behind.length > 0
}

/** False for an added machine that the rollout replaces again. Its health says nothing about the present model. */
export function canBeSpare(member: Member): boolean {
  const isDue = isOld(member) && !member.isUnselected && member.whySkipped === undefined
  return !member.isBroken && !(member.reach === 'touched' && isDue)
}

/** True if the node is Ready and not cordoned by noderoll. Ignores cordons of other clients: they can last long. */
export function isInService(member: Member): boolean {
  const { machine, node } = member
  // Other operations, such as the attachment of a disk, do not disturb a node.
  if (node?.ready !== 'ready' || isBeingDeleted(machine) || node.announcedBy !== undefined) return false
  // In doubt, an old node needs a spare, and a new node is not yet a spare.
  const isRunning = isOld(member)
    ? machine.power !== 'stopped' && machine.power !== 'stopping'
    : machine.power === 'running' && machine.operation !== 'creating'
  if (!isRunning) return false
  return !isCordonedByNoderoll(node) && whyUnfitForPods(node, machine, undefined).length === 0
}

export function isCordonedByNoderoll(node: NodeRecord | null): boolean {
  return node?.unschedulable === true && isMarked(node.marks)
}

/** Counts the nodes in service, plus the old nodes that failed before noderoll began to replace them. */
function nodesInService({ members, old, stopped = [] }: ReplacePool): number {
  // Count failed old nodes too. Otherwise, many failed nodes could prevent every replacement.
  const broken = old.filter((member) => !isInService(member))
  return members.filter(isInService).length + broken.length + stopped.length
}

/** Returns how many nodes noderoll may take out of service now. The number can be negative. */
export function roomToDrain(pool: ReplacePool): number {
  return nodesInService(pool) - (pool.bounds.wanted - pool.bounds.unavailable)
}

/** Returns the machines that must wait for a new Ready node before their cordon (VMSS-03), or null. */
export function mustWaitForSpare(leaving: readonly Member[], pool: ReplacePool): TooMany | null {
  // A node that is already out of service needs no spare.
  const later = leaving.filter(isInService).slice(Math.max(0, roomToDrain(pool)))
  if (later.length === 0) return null
  const names = sayNames(later.map(nameOf))
  return {
    machineIds: later.map(({ machine }) => machine.id),
    why: `a new node for ${names}: ${sayInService(pool)}, and maxUnavailable is ${pool.bounds.unavailable}`,
  }
}

/** Returns why a deleted machine has no Ready replacement yet, or null if it has one. */
export function whyNotReplaced(machineId: string, pool: ReplacePool): string | null {
  // noderoll deletes these machines before it adds their replacements, which may not be Ready yet.
  const others = pool.running.filter((job) => !job.surge && job.machineId !== machineId)
  return nodesInService(pool) >= pool.bounds.wanted - others.length ? null : sayInService(pool)
}

function sayInService({ members, bounds }: ReplacePool): string {
  const out = members.filter((member) => !isInService(member)).map(nameOf)
  const names = out.length === 0 ? '' : ` (not in service: ${sayNames(out)})`
  return `${members.length - out.length} of ${bounds.wanted} nodes are in service${names}`
}
