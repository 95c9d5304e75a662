import type { PipelineResponse } from '@azure/core-rest-pipeline'
import { PortError } from '../../ports/errors.ts'
import type { OperationState } from '../../ports/machines.ts'
import { kindOfOutcome, messageIn } from './errors.ts'
import { json, operationAnswer } from './schema.ts'

export function operationStateOf({ status: httpStatus, bodyAsText }: PipelineResponse): OperationState {
  const parsed = operationAnswer.safeParse(json(bodyAsText ?? ''))
  const answered = [httpStatus, messageIn(bodyAsText)].filter(Boolean).join(': ')
  // After a temporary error or an invalid response, the state of the operation is unknown, so the caller must retry.
  if (httpStatus >= 500 || [408, 429].includes(httpStatus) || (httpStatus === 200 && !parsed.success))
    throw new PortError(
      httpStatus === 429 ? 'throttled' : 'unreachable',
      `Azure did not return the state of an operation (${answered})`,
    )
  if (httpStatus !== 200 || !parsed.success)
    return { kind: 'forgotten', why: `Azure has no record of the operation (${answered})` }
  const { status, error } = parsed.data
  const why = `${error?.code ?? status}: ${messageIn(bodyAsText) ?? 'Azure reported no reason'}`
  switch (status) {
    case 'Succeeded':
      return { kind: 'done' }
    case 'Canceled':
      return { kind: 'forgotten', why }
    case 'Failed':
      return { kind: kindOfOutcome(error?.code ?? '', error?.message ?? ''), why }
    default:
      return { kind: 'running' }
  }
}
