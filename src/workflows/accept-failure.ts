import type { AcceptResult } from '../api/changes.js'
import { withActivityErrors } from './activity-errors.js'
import { step } from './steps.js'

/** Records that a person lives with one failure of a change: `{"spec": …, "id": "ID", "by": "NAME", "reason": "TEXT"}`. */
export const acceptFailure = withActivityErrors(async (request: unknown): Promise<AcceptResult> => {
  const job = await step('checkAcceptance', { summary: 'check the request' }, { request })
  return step('acceptFailure', { summary: job.target.cluster }, job)
})
