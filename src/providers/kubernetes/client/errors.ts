import { asForeign } from '../../../core/text/commands-in-text.ts'
import { ProxyError } from '../../../http/connector.ts'
import { PortError, type PortErrorKind } from '../../../ports/errors.ts'
import type { Answer } from './call.ts'

/** The reason why a request got no response. */
export interface Failure {
  readonly why: string
  /**
   * True if the server certainly did not receive the request. noderoll can then send even a write request to another
   * server.
   */
  readonly unsent: boolean
  /** True if a retry cannot help, because the server's certificate is not trusted. */
  readonly lasting: boolean
  /** True if the answer to a read request is too large. A retry would download it again. */
  readonly isFinal?: boolean
}

const KINDS: Readonly<Record<number, PortErrorKind>> = {
  404: 'notFound',
  409: 'conflict',
  410: 'conflict',
  429: 'throttled',
}

/** Without these reads, no plan gets far enough to list the missing permissions. */
const BASIC_READ = / cannot (get|list) resource "(nodes|pods|namespaces|configmaps|leases)"/
const GRANT_READS = 'grant the permissions of deploy/rbac.yaml, or for a plan or a check those of deploy/read-only.yaml'

const NETWORK_WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  ETIMEDOUT: 'connection timed out',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network unreachable',
  ENOTFOUND: 'unknown host name',
  EAI_AGAIN: 'host name cannot be resolved now',
  EPIPE: 'connection closed',
  UND_ERR_SOCKET: 'connection closed',
  UND_ERR_CONNECT_TIMEOUT: 'no connection within the time limit',
}

/**
 * True if the API server returned 403 because a permission is missing. A 403 can have another cause, such as a
 * namespace that is being deleted.
 */
export function isForbiddenByRules({ code, status }: Answer): boolean {
  return code === 403 && / cannot \S+ (resource|path) /.test(status?.message ?? '')
}

/** Converts an error response into a `PortError`. `doing` completes the message "could not …". */
export function answerError(answer: Answer, doing: string): PortError {
  const retryAfterSeconds = answer.retryAfterSeconds ?? answer.status?.details?.retryAfterSeconds
  const fix = BASIC_READ.test(answer.status?.message ?? '') ? `; ${GRANT_READS}` : ''
  return new PortError(kindOf(answer), `could not ${doing}: ${sayWhy(answer)}${fix}`, {
    ...(typeof retryAfterSeconds === 'number' ? { retryAfterSeconds } : {}),
    status: answer.code,
    answer: sayWhy(answer),
    notAllowed: answer.code === 401 || isForbiddenByRules(answer),
  })
}

/** Creates the error for a request that got no response from any API server. */
export function noAnswerError(failures: readonly (Failure & { readonly server: string })[], doing: string): PortError {
  const why = failures.map((failure) => `${failure.server}: ${failure.why}`).join('; ')
  const lasting = failures.length > 0 && failures.every((failure) => failure.lasting)
  const advice = why.includes('ERR_TLS_CERT_ALTNAME_INVALID')
    ? 'the certificate lacks this address, so set tls-server-name: kubernetes'
    : 'check certificate-authority'
  const fix = lasting ? `; ${advice} in the kubeconfig` : ''
  const kind = lasting ? 'refused' : 'unreachable'
  const isFinal = failures.length > 0 && failures.every((failure) => failure.isFinal)
  return new PortError(kind, `could not ${doing}: ${why}${fix}`, { notAllowed: lasting, isFinal })
}

/** Returns the reason why a request got no response, and whether the server may have received the request. */
export function failureOf(error: unknown): Failure {
  if (error instanceof ProxyError) return { why: error.message, unsent: true, lasting: false }
  // A host name can have several addresses. If all connections fail, Node.js throws one AggregateError with an error
  // for each address.
  const cause = error instanceof AggregateError ? error.errors[0] : error
  const { code = '', syscall = '', message = 'the connection failed' } = (cause ?? {}) as Partial<NodeJS.ErrnoException>
  if (/CERT|UNABLE_TO_|SELF_SIGNED/.test(code) && !code.includes('ALERT'))
    return { why: `its certificate is not trusted (${code})`, unsent: true, lasting: true }
  // Only these errors prove that the request was not sent. A connection reset can also happen after sending.
  const unsent = ['connect', 'getaddrinfo'].includes(syscall) || code === 'UND_ERR_CONNECT_TIMEOUT'
  const why = code === '' ? oneLine(message) : (NETWORK_WORDS[code] ?? `the connection failed (${code})`)
  return { why, unsent, lasting: false }
}

/** Shortens text from another program to one line, for use in an error message. */
export function oneLine(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim().replace(/\.$/, '')
  return asForeign(line.length > 300 ? `${line.slice(0, 300)}…` : line)
}

function kindOf({ code, status }: Answer): PortErrorKind {
  // A proxy whose backend is down may return 404. Only a 404 from the API server means that the object does not exist.
  if (code >= 500 || code === 408 || (code === 404 && status === null)) return 'unreachable'
  return KINDS[code] ?? 'refused'
}

export function sayWhy({ code, server, status }: Answer): string {
  if (code === 401) return `${server} does not accept the credentials (401)`
  const said = status?.message ?? status?.reason
  if (said) return `${oneLine(said)} (${code})`
  // API priority and fairness sends plain text.
  if (code === 429) return `${server} is busy (429)`
  return `${server} returned ${code}, but this response is not from an API server; check the proxy or load balancer`
}
