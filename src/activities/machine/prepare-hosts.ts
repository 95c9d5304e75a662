import type { HostCopy } from '../../ports/services.ts'
import { type Attempt, inTime } from '../run/attempt.ts'
import { defineStep } from '../run/define-step.ts'
import { timeLimit, waitFor } from '../run/wait.ts'

/** A copy that is running at the time limit gets this much more time. */
const LAST_COPY_SECONDS = 120

/**
 * Prepares all machines in parallel, for example copies new files to them. Restarts nothing (KTRW-01). If a machine
 * does not respond, waits for it, because noderoll changes no machine before all are prepared (KTRW-10).
 */
export const prepareHosts = defineStep<'prepareHosts', 'needsLease'>(
  { does: 'prepare the hosts of', refusedAs: 'SettingsRefused' },
  async ({ spec }, step) => {
    const { connections, attempt } = step
    const tell = async (why: readonly string[]): Promise<void> => {
      attempt.mayStillAct()
      await attempt.waitsFor(why)
    }
    await waitFor<true>(attempt, {
      limit: timeLimit(spec.limits.machineSeconds, 'machineTimeout', 'Unreachable', 'not all hosts were ready'),
      look: async () => {
        await step.mustHoldLease()
        await connections.machines.services?.prepare(
          attempt.signal,
          tell,
          withOwnLimit(attempt, spec.limits.machineSeconds),
        )
        return { done: true }
      },
    })
  },
)

/** The hosts get their files in turns, so a shared limit would depend on their number. */
export function withOwnLimit(attempt: Attempt, seconds: number): HostCopy {
  return async (host, copy) => {
    const { fail } = timeLimit(seconds, 'machineTimeout', 'Unreachable', `${host} did not get its files`)
    const limit = { seconds: attempt.sinceScheduledMs() / 1000 + seconds, fail }
    const tooSlow = (): Error => fail(['the copy is too slow. Start the rollout again, which keeps the complete files'])
    await inTime(attempt, seconds + LAST_COPY_SECONDS, tooSlow, (within) =>
      waitFor<true>(within, { limit, look: () => copy(within.signal).then(() => ({ done: true })) }),
    )
  }
}
