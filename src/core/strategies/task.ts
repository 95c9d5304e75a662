import { sayDifferences } from '../model/difference.ts'
import { reboot } from './reboot.ts'
import type { StrategyRules } from './strategy.ts'

/** Runs the program `apply` on a host, and reboots the host if necessary. Control nodes go one at a time. */
export const task: StrategyRules = {
  ...reboot,
  act: 'task',
  showsChange: false,
  // The workflow asks for a new boot id only after a reboot.
  whyUnchanged: () => null,
  recoveryOf: (member, options) => {
    // The task may be the repair of a service that its last attempt has stopped.
    if (options.differs && member.isBroken && member.machine.power === 'running' && member.machine.operation !== null)
      return { kind: 'do', how: 'roll', why: sayDifferences(member.need.differences) }
    // An acceptance has closed its change, but the task is still half done.
    if (options.rolled === false && member.reach === undefined && member.node?.marks.failure?.step === 'task')
      return { kind: 'leave', why: 'a task has failed on it, and it is not selected' }
    const need = reboot.recoveryOf(member, options)
    return need.kind === 'do' && need.how === 'return'
      ? { ...need, why: 'left cordoned by an earlier rollout, but does not need the task' }
      : need
  },
}
