import { sayPower } from '../model/machine.ts'
import type { Problem } from '../model/problem.ts'
import { restart } from './restart.ts'
import { services } from './services.ts'
import type { StrategyRules } from './strategy.ts'

/** Stops the machine at its provider, and starts it again without a change. */
export const powerCycle: StrategyRules = {
  ...restart,
  poolProblems: (pool, members): Problem[] => {
    // The spec of a scale set may contain `maxSurge` for its other rollouts.
    const { maxSurge: _, ...limits } = pool.limits ?? {}
    if (!Object.values(limits.maxUnavailable ?? {}).includes(0))
      return restart.poolProblems({ ...pool, limits }, members)
    const what = 'is 0, but a reboot takes a node out of service'
    return [{ where: `pools.${pool.name}.maxUnavailable`, what, fix: 'write at least 1, or set reboot to replace' }]
  },
}

/** Lets the operating system of a host reboot it. Hosts with etcd or the control plane go one at a time. */
export const reboot: StrategyRules = {
  ...restart,
  act: 'reboot',
  hasNode: services.hasNode,
  limitOf: services.limitOf,
  poolProblems: services.poolProblems,
  recoveryOf: (member, options) => {
    const { machine } = member
    if (machine.power !== 'running') return { kind: 'wait', why: sayPower(`host ${machine.name}`, machine) }
    const need = restart.recoveryOf(member, options)
    // The host reports its new boot id before its kubelet does.
    return need.kind === 'do' && need.how === 'roll' && !options.differs
      ? { kind: 'do', how: 'return', why: 'left unfinished by an earlier rollout, but needs no reboot' }
      : need
  },
}
