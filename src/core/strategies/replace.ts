import { START_POSITION } from '../model/batch.ts'
import { isBeingDeleted, sayPower } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import { type Member, nameOf } from '../model/member.ts'
import { type NodeRecovery, type RecoveryOptions, sayUnreadable } from '../safety/recovery.ts'
import { nextReplacements } from './replace/next-replacements.ts'
import { isInService, isOld, mustWaitForSpare, replacePoolNow } from './replace/replace-pool.ts'
import { poolProblems } from './replace/surge-bounds.ts'
import { sayLoweredSurge } from './replace/zone-bounds.ts'
import type { StrategyRules } from './strategy.ts'

/** Adds a new machine from the model of the group, and deletes the old machine. */
export const replace: StrategyRules = {
  act: 'delete',
  showsChange: true,
  countsExactly: true,
  hasNode: (type) => type !== 'etcd',
  hasLimit: (type) => type === 'worker',
  whyUnchanged: () => null,
  // The only change is the deletion of the machine. `undoMachine` has already checked that no deletion is in progress.
  isUntouched: () => true,
  recoveryOf,
  poolProblems,
  limitOf: (fleet, position, pool) => {
    const { bounds } = replacePoolNow(fleet, position, pool)
    return { count: Math.max(1, bounds.surge + bounds.unavailable), clamped: sayLoweredSurge(bounds) }
  },
  addsSpares: (fleet, pool) => replacePoolNow(fleet, START_POSITION, pool).bounds.surge > 0,
  choose: (candidates, fleet, position) => {
    const [first] = candidates
    if (first === undefined) return []
    const pool = replacePoolNow(fleet, position, first.pool)
    // Nodes in quarantine can be in `pool.running` and in `candidates`. Do not count them twice.
    const others = pool.running.filter(({ machineId }) => !candidates.some(({ machine }) => machine.id === machineId))
    return nextReplacements({ ...pool, old: candidates, running: others })
  },
  blockers: (candidates, fleet, pool) => {
    const dead = candidates.filter(({ machine, node }) => machine.power === 'running' && node?.ready !== 'ready')
    const { surge, unavailable } = replacePoolNow(fleet, START_POSITION, pool).bounds
    return surge === 0 && dead.length >= unavailable ? dead : []
  },
  whyNone: (next, fleet, position) => {
    const { bounds, members } = replacePoolNow(fleet, position, next.pool)
    const ready = members.filter(isInService).length
    const forZones = bounds.askedSurge === undefined ? '' : ' (lowered to keep a node in each zone)'
    const limits = `maxSurge is ${bounds.surge}${forZones} and maxUnavailable is ${bounds.unavailable}`
    return `the limits of pool ${next.pool} do not allow noderoll to replace ${nameOf(next)} yet: ${ready} of ${bounds.wanted} nodes are in service, ${limits}`
  },
  // Checks that enough new nodes are Ready (VMSS-03).
  tooMany: ({ pool: name, nodes }, fleet, position) => {
    const pool = replacePoolNow({ ...fleet, running: [...(fleet.running ?? []), ...nodes] }, position, name)
    const leaving = pool.members.filter(({ machine }) => nodes.some(({ machineId }) => machineId === machine.id))
    return mustWaitForSpare(leaving, pool)
  },
}

/** Out-of-date machines need no recovery, because noderoll replaces them. */
function recoveryOf(member: Member, { startStopped }: RecoveryOptions): NodeRecovery {
  const { machine, node, type } = member
  if (node !== null && node.marks.unreadable.length > 0) return { kind: 'leave', why: sayUnreadable(node.marks) }
  const isStopped = machine.power === 'stopped'
  if (isStopped && !startStopped && (node === null || !isMarked(node.marks)))
    return { kind: 'leave', why: 'its machine is stopped, and startStopped is false' }
  if (isOld(member)) {
    if (isBeingDeleted(machine)) return { kind: 'wait', why: `the provider is deleting machine ${machine.name}` }
    return type === 'worker' ? { kind: 'none' } : { kind: 'leave', why: 'noderoll replaces only worker machines' }
  }
  if (isStopped) return { kind: 'leave', why: sayPower('its machine', machine) }
  if (node === null || !isMarked(node.marks)) return { kind: 'none' }
  // It would fail a verification without any change. The final cleanup removes its marks.
  if (node.ready !== 'ready' && member.reach === undefined && node.marks.acting === null && node.marks.failure === null)
    return { kind: 'leave', why: 'it is not Ready, and needs no change' }
  return { kind: 'do', how: 'return', why: 'cordoned by an earlier rollout, but up to date' }
}
