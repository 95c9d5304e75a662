import { isBeingDeleted, type Member } from '../../model.js'
import { compareNames } from '../../order.js'
import { type ClusterRecord, unprovenMachines } from '../../record.js'
import { isCordonedByNoderoll, isInService, isOld } from './replace-pool.js'
import { surplusOf } from './surplus.js'

/**
 * Chooses the new machines that need their verification now. `counted` are those that were in service a moment ago:
 * the rollout relies on them, so they must not escape the verification by failing right before it. Machines that
 * still boot are for other old nodes.
 */
export function sparesToVerify(unverified: readonly Member[], counted: readonly string[]): Member[] {
  return unverified
    .filter(({ machine, node, isBroken }) => !isBroken && !isBeingDeleted(machine) && !isCordonedByNoderoll(node))
    .filter((member) => isInService(member) || counted.includes(member.machine.id))
    .sort((a, b) => compareNames(a.machine.id, b.machine.id))
}

/**
 * Returns the new nodes that stay in their groups, while no replacement is in progress. Leaves out the surplus, which
 * serves the next old nodes as spares, and nodes that another client has cordoned or takes down.
 */
export function leftToVerify(members: readonly Member[], record: ClusterRecord): Member[] {
  const machines = members.map(({ machine }) => machine)
  const unproven = unprovenMachines(record, machines)
  const surplus = Object.entries(record.groups ?? {}).flatMap(([id, group]) => {
    const inGroup = members.filter(({ machine }) => machine.group === id)
    return surplusOf(group, inGroup).remove
  })
  return members
    .filter((member) => unproven.includes(member.machine.id) && !surplus.includes(member) && !isOld(member))
    .filter(({ machine }) => machine.power === 'running' && !isBeingDeleted(machine))
    .filter(({ node }) => node !== null && !node.unschedulable && !node.busyWith && node.announcedBy === undefined)
}
