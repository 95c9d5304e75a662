import type { ErrorKind } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import type { ReportedError } from './replies.ts'

export const SET_TOKEN = "set HCLOUD_TOKEN to a Read & Write token of the servers' project (docs/hetzner.md)"
const OTHER_TYPE = 'try again later, or choose another offering'

const MEANINGS: Readonly<Record<string, { readonly kind: ErrorKind; readonly fix?: string }>> = {
  unauthorized: { kind: 'failed', fix: SET_TOKEN },
  forbidden: { kind: 'failed', fix: SET_TOKEN },
  not_found: { kind: 'failed', fix: 'check HCLOUD_ENDPOINT, and that the server exists' },
  resource_locked: { kind: 'failed', fix: "ask Hetzner's support to unlock the server" },
  deprecated_api_endpoint: { kind: 'failed', fix: 'update noderoll' },
  resource_unavailable: { kind: 'noCapacity', fix: OTHER_TYPE },
  placement_error: { kind: 'noCapacity', fix: OTHER_TYPE },
  resource_limit_exceeded: { kind: 'noCapacity', fix: 'request a higher limit in the Hetzner Console' },
  locked: { kind: 'notNow' },
  conflict: { kind: 'notNow' },
  maintenance: { kind: 'notNow' },
}

/** The error of a request or of an action. */
export class HetznerError extends DriverError {
  readonly code: string

  constructor(what: string, { code, message }: ReportedError, ifUnknown: ErrorKind) {
    const { kind = ifUnknown, fix } = MEANINGS[code] ?? {}
    super(kind, `${what} failed: ${message} (${code})${fix ? `; ${fix}` : ''}`)
    this.code = code
  }
}

export function nullIfNotFound(error: unknown): null {
  if (error instanceof HetznerError && error.code === 'not_found') return null
  throw error
}
