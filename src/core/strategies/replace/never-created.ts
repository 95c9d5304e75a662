import { reachedBy } from '../../cluster/reach.js'
import type { Change } from '../../model/change.js'
import { isBeingDeleted } from '../../model/machine.js'
import type { Member } from '../../model/member.js'
import type { ClusterRecord } from '../../model/record.js'
import { isOld } from './replace-pool.js'
import { surplusMachines } from './spares-to-verify.js'

/**
 * Returns the new machines of a failed change for which the provider had no capacity. Each keeps the place of a node in
 * its group and its zone. The rollout replaces an outdated one anyway, and its cleanup deletes a spare.
 */
export function neverCreated(change: Change, members: readonly Member[], record: ClusterRecord): Member[] {
  if (change.failure === null) return []
  const spares = surplusMachines(members, record)
  return reachedBy(change, members, 'added').filter((member) => {
    const { machine, node } = member
    const hasNeverRun = node === null && machine.power === 'stopped' && machine.failure?.isCapacity === true
    const goesAnyway = isOld(member) || spares.has(machine.id) || isBeingDeleted(machine)
    return hasNeverRun && !goesAnyway && machine.group?.updatesBy === 'replace'
  })
}
