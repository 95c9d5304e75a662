import { request } from 'undici'
import { agentFor, ProxyError, type Route } from '../../http/connector.ts'
import { proxyFromVariables } from '../../http/proxy-variables.ts'
import { type Deadline, DeadlineError, withDeadline } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import type { Resolved, Variables } from './resolve.ts'

const DEADLINE_MS = 15_000
const MOST_MIB = 4

export interface Post {
  readonly url?: URL
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

export interface Reply {
  readonly status: number
  readonly retryAfterSeconds: number | null
  /** Null if the body is not JSON. */
  readonly json: unknown
}

/** Follows no redirect, because the access file allows only this address. */
export async function send(endpoint: Resolved, post: Post, env: Variables, outer: Deadline): Promise<Reply> {
  const { name, ca } = endpoint
  const routeTo = (server: URL): Route => ({ tls: ca ? { ca } : {}, proxy: proxyFromVariables(server, env) })
  const dispatcher = agentFor(routeTo, DEADLINE_MS, {
    maxResponseSize: MOST_MIB * 1024 * 1024,
  })
  const options = { method: 'POST', headers: { 'user-agent': 'noderoll', ...endpoint.headers, ...post.headers } }
  try {
    return await withDeadline(DEADLINE_MS, outer, async (signal) => {
      const response = await request(post.url ?? endpoint.url, { ...options, body: post.body, dispatcher, signal })
      const retryAfterSeconds = secondsIn(String(response.headers['retry-after']))
      return { status: response.statusCode, retryAfterSeconds, json: jsonIn(await response.body.text()) }
    })
  } catch (error) {
    outer.throwIfAborted()
    const { code = 'unknown error' } = error as NodeJS.ErrnoException
    if (code === 'UND_ERR_RES_EXCEEDED_MAX_SIZE')
      throw new PortError('refused', `endpoint ${name} returned more than ${MOST_MIB} MiB`)
    // The messages of other errors contain the address.
    const why = error instanceof DeadlineError ? error.message : code
    throw new PortError(
      'unreachable',
      `could not reach endpoint ${name} (${error instanceof ProxyError ? 'the proxy opened no connection' : why})`,
    )
  } finally {
    await dispatcher.destroy()
  }
}

/** Throws unless the status is 2xx. `why` is the server's own reason, if the response has a known format. */
export function mustSucceed(name: string, { status, retryAfterSeconds }: Reply, why: string | null = null): void {
  if (status >= 200 && status < 300) return
  const what = `endpoint ${name} returned status ${status}${why === null ? '' : `: ${why}`}`
  const pause = retryAfterSeconds === null ? {} : { retryAfterSeconds }
  if (status === 429) throw new PortError('throttled', what, pause)
  if (status >= 500 || [408, 409, 425].includes(status)) throw new PortError('unreachable', what, pause)
  if (why !== null) throw new PortError('refused', what)
  const fix = status < 400 ? 'noderoll follows no redirect, so write the final url' : 'check its url and its secrets'
  throw new PortError('refused', `${what}; ${fix} in the worker's access file`)
}

/** `Retry-After` contains seconds or a date. */
function secondsIn(header: string): number | null {
  const seconds = /^\d+$/.test(header) ? Number(header) : Math.ceil((Date.parse(header) - Date.now()) / 1000)
  return Number.isFinite(seconds) ? Math.max(1, seconds) : null
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}
