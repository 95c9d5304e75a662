import { reachedBy } from '../../cluster/reach.js'
import type { Change } from '../../model/change.js'
import { isBeingDeleted } from '../../model/machine.js'
import type { Member } from '../../model/member.js'
import type { ClusterRecord } from '../../model/record.js'
import { isOld } from './replace-pool.js'
import { needsVerification, surplusMachines } from './spares-to-verify.js'

/**
 * Returns the new machines of a failed change that have never run a Ready node. Each keeps the place of a node in
 * its group and its zone. The rollout replaces an outdated one anyway, and its cleanup deletes a spare.
 */
export function failedReplacements(change: Change, members: readonly Member[], record: ClusterRecord): Member[] {
  if (change.failure === null) return []
  const spares = surplusMachines(members, record)
  return reachedBy(change, members, 'added').filter((member) => {
    const { machine, node } = member
    const hasNotJoined = node?.ready !== 'ready' && machine.operation === null && needsVerification(member)
    const goesAnyway = isOld(member) || spares.has(machine.id) || isBeingDeleted(machine)
    return (lackedCapacity(member) || hasNotJoined) && !goesAnyway && machine.group?.updatesBy === 'replace'
  })
}

export function lackedCapacity({ machine, node }: Member): boolean {
  return node === null && machine.power === 'stopped' && machine.failure?.isCapacity === true
}
