import { failure } from '../../api/failures.ts'
import { defineStep } from '../run/define-step.ts'
import { ensureStarted } from './start-machine.ts'

/** Starts the only control node after a reset. It counts only if Kubernetes answers: a guest may still be shutting down. */
export const startApiServer = defineStep<'startApiServer'>(
  { does: 'start', refusedAs: 'MachineFailed', logAs: 'start' },
  async (job, step) => {
    const started = await ensureStarted(step, job, { isLastWay: true })
    if (started.kind === 'noCapacity') throw failure('CapacityUnavailable', started.why)
    await step.connections.records.lease(step.attempt.signal)
  },
)
