import type { z } from 'zod'
import { asForeign } from '../../core/text/commands-in-text.ts'
import { PortError, type PortErrorKind } from '../../ports/errors.ts'
import type { OperationState } from '../../ports/machines.ts'
import { errorAnswer, type jobAnswer } from './schema.ts'

export interface CloudStackError {
  /** CloudStack's `errorcode`, which is also the HTTP status. */
  readonly code: number
  /** CloudStack's `cserrorcode`, which names the exception. Old servers do not send it. */
  readonly exception?: number | null | undefined
  readonly text: string
}

/** Reads the error in a response or in the result of a job. `code` is used if CloudStack returned no code. */
export function errorIn(answer: unknown, code: number): CloudStackError {
  const { errorcode, cserrorcode, errortext } = errorAnswer.safeParse(answer).data ?? {}
  const text = errortext ?? (typeof answer === 'string' ? answer : 'CloudStack reported no reason')
  return { code: errorcode || code, exception: cserrorcode, text: asForeign(text) }
}

/** Error kinds by `cserrorcode`. For these errors, `errorcode` is too general: it is often 530 or 431. */
const EXCEPTIONS: Readonly<Record<number, PortErrorKind>> = {
  4300: 'conflict',
  4335: 'capacity',
  4340: 'capacity',
  4370: 'capacity',
  4545: 'throttled',
}

/**
 * With VMware, CloudStack learns late that a VM has stopped. Until then, CloudStack refuses changes to the VM with this
 * message.
 */
const LATE_POWER_STATE = /should be in Power ?Off state/i
/** A job has no `cserrorcode`, and can report a full cloud or an exceeded quota with the general code 530. */
const NO_CAPACITY =
  /unable to create a deployment|insufficient capacity|maximum (number|amount) of resources|maximum domain resource limits/i
const NO_SUCH_OBJECT = /unable to find|does not exist|doesn't exist|invalid id|could not find/i

/** Returns the kind of an error (CKS-25). `unreachable` means that the request may have taken effect. */
function kindOfError({ code, exception, text }: CloudStackError): PortErrorKind {
  if (LATE_POWER_STATE.test(text)) return 'conflict'
  if (NO_CAPACITY.test(text)) return 'capacity'
  const kind = EXCEPTIONS[exception ?? 0]
  if (kind !== undefined) return kind
  if (code === 429 || code === 503) return 'throttled'
  if (code === 533 || code === 534 || code === 535 || code === 532) return 'capacity'
  if ((code === 431 || code === 404) && NO_SUCH_OBJECT.test(text)) return 'notFound'
  // CloudStack returns 530 for many errors. The caller must read the VM to see whether it has changed.
  return code === 530 || code === 502 || code === 504 || code === 500 ? 'unreachable' : 'refused'
}

export function errorOf(what: string, error: CloudStackError): PortError {
  const kind = kindOfError(error)
  const notAllowed = error.code === 401 || error.code === 531
  const advice = error.code === 401 ? '; check the keys and the role of the worker’s CloudStack user' : ''
  const message = `the CloudStack request "${what}" failed: ${error.code}: ${error.text}${advice}`
  return new PortError(kind, message, { notAllowed })
}

type Job = z.output<typeof jobAnswer>

/** Converts the result of a job (B26). A job can fail without a result, or with a text instead of an object. */
export function stateOfJob({ jobstatus, jobresultcode, jobresult }: Job): OperationState {
  if (jobstatus === 0) return { kind: 'running' }
  if (jobstatus === 1) return { kind: 'done' }
  const error = errorIn(jobresult, jobresultcode ?? 530)
  const why = `${error.code}: ${error.text}`
  const kind = kindOfError(error)
  if (kind === 'capacity') return { kind, why }
  // The failure is temporary if the management server has restarted, or if CloudStack does not know yet that the VM has
  // stopped. The caller must then read the VM and repeat the request.
  const isTemporary = kind === 'conflict' || /because of management server restart/i.test(error.text)
  return { kind: isTemporary ? 'notYet' : 'failed', why }
}
