import { type Finding, refusal } from '../findings/finding.ts'
import type { Machine } from '../model/machine.ts'
import type { RolloutSpec } from '../model/spec.ts'

const NAME_A_JOB = 'add --task patch or --reboot, or set one of the fields task, reboot and machines.release'

function namesAJob({ job, target }: RolloutSpec): boolean {
  return (job?.task ?? job?.reboot ?? job?.undo ?? target.machines.options.release) !== undefined
}

/** Hosts have no size to change. Without a task or a reboot, only a release gives them work, also an earlier one. */
export function noJobRefusals(machines: readonly Machine[], spec: RolloutSpec): Finding[] {
  const hasNoWork = ({ host, power }: Machine): boolean =>
    host !== undefined && power !== 'unknown' && host.release === undefined && !host.isUnconfirmed
  if (namesAJob(spec) || machines.length === 0 || !machines.every(hasNoWork)) return []
  return [refusal('noJob', 'task', 'this spec names no job', NAME_A_JOB)]
}
