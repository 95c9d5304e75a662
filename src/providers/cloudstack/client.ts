import { createHmac } from 'node:crypto'
import { type Dispatcher, fetch } from 'undici'
import { z } from 'zod'
import { agentFor } from '../../http/connector.ts'
import { proxyFromVariables } from '../../http/proxy-variables.ts'
import { answerWithin } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import type { CloudStackEnvironment } from './environment.ts'
import { errorIn, errorOf } from './errors.ts'

export type Parameters = Readonly<Record<string, string>>

const DEADLINE_MS = 10_000
const REQUESTS_AT_ONCE = 32
/** Servers refuse signatures that are valid for more than 15 minutes. */
const VALID_MS = 10 * 60_000
/** The largest page size that CloudStack accepts by default. */
const PAGE_SIZE = 500

/** Sends signed requests to CloudStack's API. */
export class CloudStackClient {
  readonly #environment: CloudStackEnvironment
  readonly #dispatcher: Dispatcher
  #pageSize = PAGE_SIZE

  constructor(environment: CloudStackEnvironment) {
    this.#environment = environment
    const { ca } = environment
    const routeTo = (server: URL) => ({ tls: { ca: ca ?? undefined }, proxy: proxyFromVariables(server, process.env) })
    this.#dispatcher = agentFor(routeTo, DEADLINE_MS, { connections: REQUESTS_AT_ONCE })
  }

  /** Sends one command. `what` is the request as shown in error messages, such as `stop w-1`. */
  async call<T>(
    command: string,
    what: string,
    parameters: Parameters,
    schema: z.ZodType<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const { status, text } = await this.#send(command, what, parameters, signal)
    const body = contentOf(text)
    // If the response is not JSON, a proxy has sent it. CloudStack may still have received the request.
    if (body === null)
      throw new PortError(
        'unreachable',
        `the CloudStack request "${what}" returned a response that is not JSON (status ${status})`,
      )
    const error = errorIn(body, status)
    if (error.code >= 400) throw errorOf(what, error)
    const parsed = schema.safeParse(body)
    if (parsed.success) return parsed.data
    const [issue] = parsed.error.issues
    const where = `${issue?.path.join('.')}: ${issue?.message}`
    throw new PortError('refused', `the CloudStack request "${what}" returned an invalid field: ${where}`)
  }

  /** Returns all items of a list. */
  async list<T>(command: string, parameters: Parameters, item: z.ZodType<T>, signal: AbortSignal): Promise<T[]> {
    const size = this.#pageSize
    try {
      return await this.#readPages(command, { ...parameters, pagesize: String(size) }, item, signal)
    } catch (error) {
      // Only administrators can read the setting `default.page.size`, but the error contains its value.
      const allowed = Number(/max allowed page size value: (\d+)/.exec(String(error))?.[1])
      if (!(allowed > 0 && allowed < size)) throw error
      this.#pageSize = allowed
      return await this.list(command, parameters, item, signal)
    }
  }

  async #readPages<T>(command: string, parameters: Parameters, item: z.ZodType<T>, signal: AbortSignal): Promise<T[]> {
    // The response to `listVirtualMachines` contains the field `virtualmachine`.
    const key = command.replace(/^list(.*)s$/, '$1').toLowerCase()
    const page = z.object({ [key]: z.array(item).nullish() })
    const items: T[] = []
    for (let number = 1; ; number++) {
      const paged = { ...parameters, page: String(number) }
      const answer = await this.call(command, command, paged, page, signal)
      const found = (answer[key] ?? []) as T[]
      items.push(...found)
      if (found.length < Number(parameters.pagesize)) return items
    }
  }

  async #send(command: string, what: string, parameters: Parameters, signal: AbortSignal) {
    const { url, apiKey, secretKey } = this.#environment
    const expires = new Date(Date.now() + VALID_MS).toISOString().replace(/\.\d+Z$/, '+0000')
    const signed = { ...parameters, command, apiKey, response: 'json', signatureversion: '3', expires }
    const query = new URLSearchParams({ ...signed, signature: signatureOf(signed, secretKey) }).toString()
    const isRead = /^(list|get|query)/.test(command)
    try {
      return await answerWithin(DEADLINE_MS, signal, async (within) => {
        const response = await fetch(isRead ? `${url}?${query}` : url, {
          ...(isRead
            ? { method: 'GET' }
            : { method: 'POST', body: query, headers: { 'content-type': 'application/x-www-form-urlencoded' } }),
          dispatcher: this.#dispatcher,
          redirect: 'manual',
          signal: within,
        })
        return { status: response.status, text: await response.text() }
      })
    } catch (error) {
      signal.throwIfAborted()
      const { message, cause } = error instanceof Error ? error : new Error(String(error))
      const why = cause instanceof Error ? `${message}: ${cause.message}` : message
      throw new PortError('unreachable', `the CloudStack request "${what}" failed: ${why}`)
    }
  }
}

/** Returns the value of the only field whose name ends in `response`. Its exact name differs between versions. */
export function contentOf(text: string): unknown {
  try {
    const body: unknown = JSON.parse(text)
    const fields = typeof body === 'object' && body !== null ? Object.entries(body) : []
    return fields.find(([name]) => name.toLowerCase().endsWith('response'))?.[1] ?? null
  } catch {
    return null
  }
}

/** Encodes a value in the same way as CloudStack: like `java.net.URLEncoder`, but with `%20` for a space. */
function encoded(value: string): string {
  return encodeURIComponent(value).replace(/[!'()~]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`)
}

/** Signs the parameters of a request. CloudStack sorts them by name, and does not encode the names. */
export function signatureOf(parameters: Readonly<Record<string, string>>, secretKey: string): string {
  const sorted = Object.entries(parameters).sort(([one], [other]) => (one < other ? -1 : 1))
  const text = sorted.map(([name, value]) => `${name}=${encoded(value)}`).join('&')
  return createHmac('sha1', secretKey).update(text.toLowerCase()).digest('base64')
}
