// A host that keeps its kernel passes each check without the new one. So it is no canary for that kernel.

import type { GoalFacts } from '../goals/goal.ts'
import type { Change } from '../model/change.ts'
import { keysOf, type MachineKey } from '../model/machine-key.ts'
import type { Member, PooledMachine } from '../model/member.ts'
import type { HostAnswer } from '../model/task.ts'

/** Returns the hosts of a pool that keep their kernel, if others get a new one. After the start, only the change knows. */
export function oldKernelsOf(
  { members, task: read }: GoalFacts<PooledMachine>,
  round: readonly Change[],
  pool: string,
): readonly MachineKey[] | undefined {
  if (read === undefined) return round.find((change) => change.pool === pool)?.oldKernels
  const inPool = members.filter((member) => member.pool === pool)
  const answerOf = ({ machine }: PooledMachine): HostAnswer | undefined => read.answers.get(machine.name)
  const keeping = inPool.filter((member) => answerOf(member)?.kernel === 'kept')
  return keeping.length > 0 && inPool.map(answerOf).some(getsKernel) ? keysOf(keeping) : undefined
}

/** Automatic updates can have installed the kernel already. */
function getsKernel(answer: HostAnswer | undefined): boolean {
  const startsKernel = answer?.reboot?.kind === 'yes' && answer.reboot.nextKernel !== undefined
  return answer?.kernel === 'new' || (answer?.kernel !== 'kept' && startsKernel)
}

/** Returns the changed nodes whose pods a soak must see. */
export function withNewKernel(changed: readonly Member[]): readonly Member[] {
  const canaries = changed.filter(({ keepsKernel }) => !keepsKernel)
  return canaries.length > 0 ? canaries : changed
}
