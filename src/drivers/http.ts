import { readFileSync } from 'node:fs'
import { request } from 'undici'
import type { Variables } from '../core/program/built-in-drivers.ts'
import { agentFor, ProxyError, type Route, type Tls } from '../http/connector.ts'
import { proxyFromVariables } from '../http/proxy-variables.ts'
import { answerWithin, DeadlineError } from '../ports/deadline.ts'
import { DriverError } from './driver-error.ts'

/** Shorter than the limit of a call, so that the error can name the address. */
const LIMIT_MS = 15_000
const MOST_MIB = 32
const MOST_CONNECTIONS = 8

export interface HttpSettings {
  /** The variables for proxies. */
  readonly env: Variables
  /** PEM files. With any, only their CAs are trusted. */
  readonly caFiles?: readonly string[]
  /** The advice for a certificate from an unknown CA, such as "set X to the path of …". */
  readonly howToTrust: string
}

export interface HttpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly url: string | URL
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

export interface HttpReply {
  readonly status: number
  readonly statusText: string
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly text: string
}

/** Throws a `DriverError` for a redirect, and if there is no reply. The caller judges each other status. */
export type SendHttp = (request: HttpRequest, signal: AbortSignal) => Promise<HttpReply>

/** Its requests share connections. Idle connections close by themselves, and do not keep the process alive. */
export function httpSender(settings: HttpSettings): SendHttp {
  const routeTo = (server: URL): Route => ({ tls: readCas(settings), proxy: proxyFromVariables(server, settings.env) })
  const dispatcher = agentFor(routeTo, LIMIT_MS, {
    connections: MOST_CONNECTIONS,
    maxResponseSize: MOST_MIB * 2 ** 20,
  })
  return async ({ url, ...sent }, outer) => {
    if (!URL.canParse(String(url))) throw new DriverError('failed', 'the address is not valid; check its host and port')
    const { origin } = new URL(url)
    const options = { ...sent, headers: { 'user-agent': 'noderoll', ...sent.headers }, dispatcher }
    const reply = await answerWithin(LIMIT_MS, outer, async (signal) => {
      const { statusCode, statusText, headers, body } = await request(url, { ...options, signal })
      return { status: statusCode, statusText, headers, text: await body.text() }
    }).catch((error: NodeJS.ErrnoException) => {
      outer.throwIfAborted()
      throw explain(error, origin, settings)
    })
    const isRedirect = reply.status >= 300 && reply.status < 400
    if (!isRedirect) return reply
    const fix = 'noderoll sends a login to no other address, so use the final address of the API'
    throw new DriverError('failed', `${origin} returned a redirect (${reply.status}); ${fix}`)
  }
}

function readCas({ caFiles = [], howToTrust }: HttpSettings): Tls {
  if (caFiles.length === 0) return {}
  const ca = caFiles.map((file) => readCa(file, howToTrust))
  // Node.js ignores each other format without an error.
  if (ca.some((content) => /-----BEGIN [\w ]*CERTIFICATE-----/.test(content.toString()))) return { ca }
  const fix = 'unpack a zip file, save UTF-16 as UTF-8, or convert DER with: openssl x509 -inform der -in FILE'
  throw new DriverError('failed', `there is no PEM certificate in ${caFiles.join(', ')}; ${fix}`)
}

function readCa(file: string, howToTrust: string): Buffer {
  try {
    return readFileSync(file)
  } catch (error) {
    throw new DriverError('failed', `could not read the CA (${(error as NodeJS.ErrnoException).code}); ${howToTrust}`)
  }
}

function explain(error: NodeJS.ErrnoException, origin: string, { howToTrust }: HttpSettings): DriverError {
  if (error instanceof DriverError) return error
  const { code = 'unknown error', message } = error
  const untrusted = (fix: string): DriverError =>
    new DriverError('failed', `could not verify ${origin}: ${message.replace(/; if the root CA.*/, '')}; ${fix}`)
  if (error instanceof ProxyError) return new DriverError('unreachable', `could not reach ${origin}: ${message}`)
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return untrusted('use a name of the certificate in the address')
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(code)) return untrusted("renew it, or correct this computer's clock")
  if (/certificate/.test(message)) return untrusted(howToTrust)
  if (code === 'UND_ERR_INVALID_ARG')
    return new DriverError(
      'failed',
      'the login has a character that HTTP does not allow, such as a line break; remove it',
    )
  if (code === 'UND_ERR_RES_EXCEEDED_MAX_SIZE')
    return new DriverError('unreachable', `${origin} returned more than ${MOST_MIB} MiB; check the address`)
  const why = error instanceof DeadlineError ? message : code
  return new DriverError('unreachable', `could not reach ${origin} (${why}); check the address and the network`)
}
