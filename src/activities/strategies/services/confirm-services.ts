import { updatable } from '../../../ports/updatable-machines.js'
import { defineStep } from '../../run/define-step.js'

/** Makes the new files of a verified node the last working state. */
export const confirmServices = defineStep<'confirmServices'>(
  { does: 'confirm the update of', refusedAs: 'MachineFailed' },
  async ({ node, token }, { connections, attempt }) => {
    attempt.mayStillAct()
    await updatable(connections.machines).confirm(node.machineId, token, attempt.signal)
  },
)
