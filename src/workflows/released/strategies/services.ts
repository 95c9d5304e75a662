import { failedOf } from '../../../api/failures.js'
import { batchNodeName } from '../../../core/batch.js'
import { step } from '../../steps.js'
import type { Strategy } from './strategy.js'
import { takeDown } from './take-down.js'

const UPDATE = { step: 'update', does: 'update', done: 'updated' } as const

/** Installs the prepared files, and restarts the services of a host one after the other (KTRW-04). */
export const services: Strategy = {
  async act(job, context) {
    const updated = await takeDown(job, context, UPDATE, (options, input) =>
      step('updateServices', { ...options, summary: `${options.summary}: ${job.node.why}` }, input),
    )
    return updated === 'stopped' ? { kind: 'done', isSettled: job.node.node === null } : updated
  },
  /** Restores the old files of the services that did not become healthy. */
  async settle(job, context) {
    const name = batchNodeName(job.node)
    context.enter(job, 'restore')
    try {
      const options = { summary: name, budgetSeconds: context.spec.limits.machineSeconds }
      const { isUpdated } = await step('restoreServices', options, job)
      return isUpdated
        ? { kind: 'broken', why: 'its services run with the new files, so noderoll did not restore the old files' }
        : { kind: 'asBefore' }
    } catch (error) {
      return { kind: 'broken', why: failedOf(error, `restoring the services of ${name}`).message }
    }
  },
}
