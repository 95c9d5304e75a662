import { sayPower } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import { type Member, roleOf } from '../model/member.ts'
import { type Clamp, LARGEST_BATCH, sayLimit } from '../pools/budget.ts'
import { restart } from './restart.ts'
import { hostsAtOnce } from './services/serial.ts'
import type { StrategyRules } from './strategy.ts'

/** Replaces files on a host and restarts its services. The host itself keeps running. */
export const services: StrategyRules = {
  ...restart,
  act: 'update',
  hasNode: (type) => type === 'worker',
  hasLimit: () => true,
  // The provider compares the running processes with the prepared files. This proves the change without a new boot id.
  whyUnchanged: () => null,
  isUntouched: ({ power, host }) => power === 'running' && host?.isUnconfirmed !== true,
  recoveryOf: (member, options) => {
    const { machine, node } = member
    if (machine.power !== 'running') return { kind: 'wait', why: sayPower(`host ${machine.name}`, machine) }
    if (machine.operation !== null && options.rolled === false)
      return {
        kind: 'leave',
        why: `its host has an ${machine.operation}, but this rollout does not include pool ${member.pool}`,
      }
    if (machine.operation !== null) return { kind: 'do', how: 'roll', why: machine.operation }
    const need = restart.recoveryOf(member, options)
    // Without a confirmation, the next rollback would go back by two releases.
    if (
      need.kind === 'none' &&
      machine.host?.isUnconfirmed &&
      (node === null || (node.ready === 'ready' && !isMarked(node.marks)))
    )
      return { kind: 'do', how: 'return', why: 'updated by an earlier rollout, but not verified' }
    const isDone = need.kind === 'do' && !options.differs && node?.marks.quarantine === null
    return isDone ? { kind: 'do', how: 'return', why: 'left unfinished by an earlier rollout, but up to date' } : need
  },
  poolProblems: (pool, members) => {
    if (members.length === 0) return []
    const where = `pools.${pool.name}`
    const found = Object.values(pool.asked).some((setting) => setting !== null)
      ? [{ where, what: 'has machine settings, but noderoll updates only services', fix: 'remove these settings' }]
      : []
    if (pool.limits === undefined) return found
    const fix = 'remove these fields, and set machines.serial_etcd, serial_masters or serial_nodes instead'
    return [...found, { where, what: 'has maxUnavailable, minAvailable or maxSurge, which do not apply to hosts', fix }]
  },
  limitOf: ({ pools, members }, position, name) => {
    const pool = members.filter((member) => member.pool === name)
    const [first] = pool
    if (first === undefined) return { count: 1, clamped: null }
    const limit = position.maxUnavailable[name] ?? pools.find((one) => one.name === name)?.hostLimit
    const serial = limit === undefined ? (first.machine.host?.serial ?? [1]) : [sayLimit(limit)]
    const limitAmong = (hosts: readonly Member[]): Clamp =>
      hostsAtOnce(roleOf(first), hosts.length, hosts.filter(isDone).length, serial)
    const { count, clamped } = limitAmong(pool)
    // A resize has stored a pool for each size, but `serial` is about all worker hosts.
    const ofAll = first.hasAlikePools ? limitAmong(members.filter(({ hasAlikePools }) => hasAlikePools)).count : 0
    return { count: Math.min(Math.max(count, Math.min(ofAll, Math.floor(pool.length / 2))), LARGEST_BATCH), clamped }
  },
  choose: (candidates, fleet, position, limit) => {
    if (candidates[0]?.type === 'worker') return restart.choose(candidates, fleet, position, limit)
    // Do not count unavailable hosts here: `quorumHoldups` protects the etcd quorum and the API servers.
    return candidates.slice(0, limit).map((member) => ({ member }))
  },
}

function isDone({ need, node }: Member): boolean {
  return need.behind.length === 0 && (node === null || !isMarked(node.marks))
}
