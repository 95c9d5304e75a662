import { failure } from '../../../api/failures.ts'
import { sayRebootInVain } from '../../../core/hosts/reboot-in-vain.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { defineStep } from '../../run/define-step.ts'

/** Stops the rollout if a reboot has not helped. Otherwise, each scheduled rollout would reboot all hosts in vain. */
export const checkRebootSignal = defineStep<'checkRebootSignal'>(
  { does: 'confirm the reboot of', refusedAs: 'MachineFailed' },
  async ({ node }, { connections, attempt }) => {
    const signal = await capabilityOf(connections.machines, 'os').rebootSignal(node.machineId, attempt.signal)
    if (signal.kind === 'unknown')
      throw failure('MachineFailed', `it is unknown whether the host needs another reboot: ${signal.why}`)
    if (signal.kind === 'yes') throw failure('MachineFailed', sayRebootInVain(signal.why))
  },
)
