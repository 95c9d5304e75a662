import type { ZodType } from 'zod'
import { DriverError } from '../driver-error.ts'
import { type HttpReply, httpSender, type SendHttp } from '../http.ts'
import type { DriverSettings } from '../http-driver.ts'
import { HetznerError, SET_TOKEN } from './hetzner-error.ts'
import { errorReply, type Page } from './replies.ts'

const LARGEST_PAGE = 50
/** A project regains one request each second. `RateLimit-Reset` is no help: it names the time when all are back. */
const REST_MS = 10_000
const CHECK_ADDRESS = 'check HCLOUD_ENDPOINT and the proxy'

/** Sends requests to the API of Hetzner Cloud, and pauses at its rate limit. */
export class Api {
  readonly #address: string
  readonly #token: string
  readonly #send: SendHttp
  #restsUntil = 0
  #requestsLeft = Infinity

  constructor({ targets: [address = ''], env }: DriverSettings) {
    this.#address = address
    this.#token = env.HCLOUD_TOKEN?.trim() ?? ''
    if (this.#token === '') throw new DriverError('failed', `the token is missing; ${SET_TOKEN}`)
    this.#send = httpSender({
      env,
      howToTrust: 'if a proxy has signed it, set NODE_EXTRA_CA_CERTS to the path of its CA',
    })
  }

  /** All clients of the project share these requests. */
  get requestsLeft(): number {
    return this.#requestsLeft
  }

  /** A request with `fields` is a POST. */
  async call<T>(path: string, schema: ZodType<T>, signal: AbortSignal, fields?: object): Promise<T> {
    if (performance.now() < this.#restsUntil) throw rateLimitError()
    const method = fields ? 'POST' : 'GET'
    const url = this.#address + path
    const headers = { authorization: `Bearer ${this.#token}`, 'content-type': 'application/json' }
    const reply = await this.#send({ method, url, headers, ...(fields && { body: JSON.stringify(fields) }) }, signal)
    this.#requestsLeft = Number(reply.headers['ratelimit-remaining'] ?? Infinity)
    if (reply.status === 429) {
      this.#restsUntil = performance.now() + REST_MS
      throw rateLimitError()
    }
    if (reply.status >= 400) throw this.#errorIn(reply, `${method} ${url}`)
    const { success, data, error } = schema.safeParse(jsonIn(reply))
    if (success) return data
    const part = error.issues[0]?.path.join('.') || 'JSON object'
    throw new DriverError(
      'unreachable',
      `${method} ${url} returned no valid ${part}; ${CHECK_ADDRESS}, or update noderoll`,
    )
  }

  async pages<T extends Page>(path: string, schema: ZodType<T>, signal: AbortSignal): Promise<T[]> {
    const pages: T[] = []
    do pages.push(await this.call(`${path}?per_page=${LARGEST_PAGE}&page=${pages.length + 1}`, schema, signal))
    while (pages.at(-1)?.meta.pagination.next_page === pages.length + 1)
    // A deletion moves an entry to a page that was already read.
    const hasChanged = new Set(pages.map(({ meta }) => meta.pagination.total_entries)).size > 1
    if (hasChanged) throw new DriverError('notNow', `the list ${path} changed between two pages`)
    return pages
  }

  #errorIn(reply: HttpReply, request: string): DriverError {
    const kind = reply.status >= 500 ? 'unreachable' : 'failed'
    const error = errorReply.safeParse(jsonIn(reply)).data?.error
    if (!error) return new DriverError(kind, `${request} returned status ${reply.status}; ${CHECK_ADDRESS}`)
    return new HetznerError(request, { ...error, message: error.message.replaceAll(this.#token, 'TOKEN') }, kind)
  }
}

function rateLimitError(): DriverError {
  return new DriverError(
    'notNow',
    "the project has reached Hetzner's rate limit; if this lasts, find the client that uses it up",
  )
}

function jsonIn({ text }: HttpReply): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
