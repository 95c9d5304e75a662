import type { AcceptResult } from '../api/changes.ts'
import { withFields } from '../core/findings/further-fields.ts'
import { withActivityErrors } from './activity-errors.ts'
import { step } from './steps.ts'

/** Records that a person lives with one failure of a change. It needs the fields `id`, `by` and `reason`. */
export const acceptFailure = withActivityErrors(async (spec: unknown, fields?: unknown): Promise<AcceptResult> => {
  const request = withFields(spec, fields)
  const job = await step('checkAcceptance', { summary: 'check the request' }, { request })
  return step('acceptFailure', { summary: job.target.cluster }, job)
})
