import { NO_SETTINGS } from '../model/pool.ts'
import { clampOf, takeWithinBudget, tooManyNow } from '../pools/budget.ts'
import { differences } from '../pools/differences.ts'
import { minAvailableProblems } from '../pools/min-available.ts'
import { recoveryOf } from '../safety/recovery.ts'
import type { StrategyRules } from './strategy.ts'

/** Stops the machine, changes it and starts it again. Only a new boot id proves the restart (B10). */
export const restart: StrategyRules = {
  act: 'stop',
  showsChange: true,
  countsExactly: false,
  hasNode: (type) => type !== 'etcd',
  hasLimit: (type) => type === 'worker',
  whyUnchanged: ({ bootId }, before) => {
    if (bootId === null) return 'the boot id of the node is unknown'
    return bootId === before ? 'its kubelet has not reported a new boot id' : null
  },
  isUntouched: (machine, { offering }) =>
    machine.power === 'running' && differences(machine, { ...NO_SETTINGS, offerings: [offering] }).length === 0,
  recoveryOf,
  poolProblems: ({ name, limits }, members) => {
    if (limits?.maxSurge === undefined || members.length === 0)
      return minAvailableProblems({ name, limits }, members.length, 1)
    const what = 'is only for machines that noderoll replaces, but noderoll restarts the machines of this pool'
    return [{ where: `pools.${name}.maxSurge`, what, fix: 'remove this field' }]
  },
  limitOf: clampOf,
  choose: (candidates, fleet, _position, limit) => {
    const pool = fleet.members.filter((member) => member.pool === candidates[0]?.pool)
    return takeWithinBudget(candidates, pool, limit, fleet.running).map((member) => ({ member }))
  },
  tooMany: (batch, fleet, _position, begun, limit) => tooManyNow(batch, fleet, begun, limit),
}
