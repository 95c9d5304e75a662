import { defineStep } from '../run/define-step.js'
import { timeLimit, waitFor } from '../run/wait.js'

/**
 * Prepares all machines in parallel, for example copies new files to them. Restarts nothing (KTRW-01). If a machine
 * does not respond, waits for it, because noderoll changes no machine before all are prepared (KTRW-10).
 */
export const prepareHosts = defineStep<'prepareHosts', 'needsLease'>(
  { does: 'prepare the hosts of', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    const { connections, attempt } = step
    await waitFor<true>(attempt, {
      limit: timeLimit(spec.limits.machineSeconds, 'machineTimeout', 'Unreachable', 'not all hosts were ready'),
      look: async () => {
        await step.mustHoldLease()
        await connections.machines.services?.prepare(attempt.signal, async (why) => {
          attempt.mayStillAct()
          await attempt.waitsFor(why)
        })
        return { done: true }
      },
    })
  },
)
