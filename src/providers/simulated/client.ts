import { fetch } from 'undici'
import type { z } from 'zod'
import { answerWithin } from '../../ports/deadline.ts'
import { PortError, type PortErrorKind } from '../../ports/errors.ts'
import { problemAnswer } from './schema.ts'

interface CallOptions {
  readonly method?: 'GET' | 'POST' | 'PUT'
  readonly body?: unknown
  readonly deadlineMs?: number
  readonly signal: AbortSignal
}

interface Response {
  readonly status: number
  readonly text: string
  readonly retryAfterSeconds: number | null
}

const DEADLINE_MS = 10_000

/**
 * Sends HTTP requests to the simulated cloud. Throws a `PortError` of kind `unreachable` if there is no response. The
 * request may then have taken effect.
 */
export class SimulatedClient {
  readonly #url: string

  constructor(url: string) {
    this.#url = url.replace(/\/+$/, '')
  }

  async call<T>(path: string, answer: z.ZodType<T>, options: CallOptions): Promise<T> {
    const response = await this.send(path, options)
    const what = `${options.method ?? 'GET'} ${path}`
    if (response.status >= 300) throw refusal(what, response)
    const value = json(response.text)
    if (value === undefined)
      throw new PortError('unreachable', `the request ${what} failed: the response is incomplete`)
    const parsed = answer.safeParse(value)
    if (parsed.success) return parsed.data
    const [issue] = parsed.error.issues
    const where = `${issue?.path.join('.')}: ${issue?.message}`
    throw new PortError('refused', `the request ${what} returned an invalid field: ${where}`)
  }

  /** Sends one request. Returns the response even if it has an error status. */
  async send(path: string, options: CallOptions): Promise<Response> {
    const { method = 'GET', body, deadlineMs = DEADLINE_MS, signal } = options
    try {
      return await answerWithin(deadlineMs, signal, async (within) => {
        const response = await fetch(this.#url + path, {
          method,
          headers: { 'x-client': `noderoll/${process.pid}`, 'content-type': 'application/json' },
          ...(body === undefined ? {} : { body: JSON.stringify(body) }),
          // Do not follow redirects: they could lead to an address that the worker's access file does not allow.
          redirect: 'manual',
          signal: within,
        })
        const text = await response.text()
        const seconds = Number.parseInt(response.headers.get('retry-after') ?? '', 10)
        return { status: response.status, text, retryAfterSeconds: Number.isNaN(seconds) ? null : seconds }
      })
    } catch (error) {
      signal.throwIfAborted()
      const { message, cause } = error instanceof Error ? error : new Error(String(error))
      const why = cause instanceof Error ? `${message}: ${cause.message}` : message
      const sentence = `the request ${method} ${path} failed: the simulated cloud did not respond: ${why}`
      throw new PortError('unreachable', sentence, { cause: error })
    }
  }
}

function refusal(what: string, { status, text, retryAfterSeconds }: Response): PortError {
  // Do not quote a response that is not from a simulated cloud: it could contain secrets of another server.
  const { code, message } = problemAnswer.safeParse(json(text)).data ?? {
    code: 'unknown error',
    message: 'the server is not a simulated cloud',
  }
  return new PortError(kindOf(status, code), `the request ${what} failed: ${status} ${code}: ${message}`, {
    ...(retryAfterSeconds === null ? {} : { retryAfterSeconds }),
  })
}

function kindOf(status: number, code: string): PortErrorKind {
  if (code === 'InsufficientCapacity') return 'capacity'
  if (status === 409 && code === 'OperationInProgress') return 'conflict'
  if (status === 404) return 'notFound'
  if (status === 429) return 'throttled'
  return status >= 500 ? 'unreachable' : 'refused'
}

function json(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
