import { capabilityOf } from '../../../ports/machines.ts'
import { defineStep } from '../../run/define-step.ts'

/** Makes the new files of a verified node the last working state. */
export const confirmServices = defineStep<'confirmServices'>(
  { does: 'confirm the update of', refusedAs: 'MachineFailed' },
  async ({ node, token }, { connections, attempt }) => {
    attempt.mayStillAct()
    await capabilityOf(connections.machines, 'services').confirm(node.machineId, token, attempt.signal)
  },
)
