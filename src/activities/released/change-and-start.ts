import type { RolloutActivities, Started } from '../../api/activities.js'
import type { WorkLimit } from '../../api/timing.js'
import type { World } from '../../ports/connections.js'
import { changedEvent, changeMachine } from '../machine/resize-machine.js'
import { ensureStarted, START, startedEvent, startMachine, unlessNoCapacity } from '../machine/start-machine.js'
import { defineStep } from '../run/define-step.js'

type Input = Parameters<RolloutActivities['startMachine']>[0]

const changeAndStart = defineStep<'startMachine'>(
  {
    does: 'change and start',
    refusedAs: 'MachineFailed',
    logAs: 'start',
    events: { ended: startedEvent, failedAs: 'NoderollStartFailed' },
  },
  async (job, step) => {
    // If an earlier attempt has already tried to start the machine, the change is complete.
    if (step.attempt.before.act !== START) {
      const changed = await unlessNoCapacity(changeMachine(step, job, job.change?.offering ?? null))
      if (changed.kind === 'noCapacity') return changed
      step.tell({ name: job.node.node, uid: job.baseline.uid }, changedEvent(job.node))
    }
    return ensureStarted(step, job)
  },
)

/** The workflow of a released version passes `change` to `startMachine`, and expects the resize in the same step. */
export function startMachineOfAnyVersion(world: World): (job: Input, limit?: WorkLimit) => Promise<Started> {
  return (job, limit) => (job.change === undefined ? startMachine : changeAndStart)(world)(job, limit)
}
