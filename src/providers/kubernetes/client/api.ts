import { addAbortSignal, type Readable } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import { type Dispatcher, request } from 'undici'
import type { KubernetesAccess } from '../../../core/model/spec.ts'
import { DeadlineError, unlessAborted, withDeadline } from '../../../ports/deadline.ts'
import { PortError } from '../../../ports/errors.ts'
import { allowsSlowReads } from '../../../ports/slow-reads.ts'
import { type Credentials, credentialsFor, type Session } from '../kubeconfig/credentials.ts'
import { type Answer, type Call, PATIENCE_MS, REQUEST_MS } from './call.ts'
import { answerError, type Failure, failureOf, isForbiddenByRules, noAnswerError, sayWhy } from './errors.ts'
import { hasPatience, repeatRead } from './patience.ts'
import { readAnswer, TooLargeError } from './read-answer.ts'
import { type TimeLimit, withTimeLimit } from './time-limit.ts'

type Response = Dispatcher.ResponseData
type Take<T> = (response: Response, server: string) => Promise<T>

/** A load balancer returns these status codes if its API server is down, starting or stopping. */
const GATEWAY_CODES = [502, 503, 504]

/**
 * How long noderoll waits before each retry after a 403. A starting API server needs about a second to load the RBAC
 * rules.
 */
const DOUBT_MS = [0, 500, 1_500]

/** How long noderoll remembers that a permission is missing. During this time, it does not retry after a 403. */
const BELIEVED_MS = 60_000

/** Tries one API server after another until one responds. Repeats a write only if no server has received it. */
export class KubernetesApi {
  readonly #credentials: Credentials
  /** Time of each server's last failure (monotonic milliseconds). noderoll tries servers with a recent failure last. */
  readonly #failedAtMs = new Map<string, number>()
  /** Missing permissions, and the time until which noderoll remembers each of them (monotonic milliseconds). */
  readonly #believedUntilMs = new Map<string, number>()
  #wasAccepted = false
  #hasAnswered = false

  constructor(access: KubernetesAccess, credentials: Credentials = credentialsFor(access)) {
    this.#credentials = credentials
  }

  /** Sends a request. Throws a `PortError` if no API server responds, or if no server has a trusted certificate. */
  async call(call: Call, signal: AbortSignal): Promise<Answer> {
    if (!hasPatience()) return await this.#call(call, signal)
    // The time limit of a request is shorter than that of a credential plugin.
    await unlessAborted(this.#credentials.session(), signal)
    const send = (): Promise<Answer> => this.#call(call, signal)
    const onlyReads = call.method === undefined || call.onlyAsks
    return await (onlyReads ? repeatRead(send, () => this.#hasAnswered, signal) : send())
  }

  async #call(call: Call, signal: AbortSignal): Promise<Answer> {
    // A takeover of the Lease relies on the time limit of writes.
    const isPatient = call.method === undefined && allowsSlowReads(signal)
    return await withTimeLimit(isPatient, signal, async (within) => {
      const answer = await this.#once(call, within)
      // After a 401 or an RBAC refusal, the API server has changed nothing, so noderoll can repeat even a write.
      if (answer.code === 401) return await this.#withOtherCredentials(call, within)
      return isForbiddenByRules(answer) ? await this.#doubted(call, answer, within) : answer
    })
  }

  /** Sends a read request to one API server. A server that the kubeconfig does not name must prove the cluster's CA. */
  async callAt(server: string, call: Call, signal: AbortSignal): Promise<Answer> {
    return await withDeadline(PATIENCE_MS, signal, async (within) => {
      const { servers, hasOwnCa } = await this.#session(call, within)
      if (servers.includes(server) || (hasOwnCa && server.startsWith('https:')))
        return await this.#once(call, { signal: within, isPatient: false, heard: () => undefined }, server)
      const fix = 'use HTTPS and set certificate-authority in the kubeconfig, or list it in kubernetes.endpoints'
      throw new PortError('refused', `${server} needs credentials, but may not belong to the cluster; ${fix}`)
    })
  }

  proxyTo(url: string): string | null {
    return this.#credentials.proxyTo(new URL(url))
  }

  /** Opens a watch. The response stays open until `signal` aborts. Returns an `Answer` if the status is not 200. */
  async stream(call: Call, signal: AbortSignal): Promise<Readable | Answer> {
    return await withDeadline(REQUEST_MS, signal, (within) =>
      this.#inTurn(call, within, async (response, server) =>
        response.statusCode === 200 ? addAbortSignal(signal, response.body) : await readAnswer(response, server),
      ),
    )
  }

  async close(): Promise<void> {
    await this.#credentials.close()
  }

  async #once(call: Call, within: TimeLimit, only?: string): Promise<Answer> {
    const take: Take<Answer> = (response, server) => readAnswer(response, server, within)
    const answer = await this.#inTurn(call, within.signal, take, only)
    this.#hasAnswered = true
    if (answer.code < 300) this.#wasAccepted = true
    return answer
  }

  /** Repeats the request with newly read credentials, because a token may have expired or been replaced. */
  async #withOtherCredentials(call: Call, within: TimeLimit): Promise<Answer> {
    this.#credentials.forget()
    const answer = await this.#once(call, within)
    // The API server has accepted this client before, so the 401 may be temporary. The kind `unreachable` makes the
    // caller retry.
    if (answer.code === 401 && this.#wasAccepted)
      throw new PortError('unreachable', answerError(answer, call.doing).message, { status: answer.code })
    return answer
  }

  /**
   * Repeats a forbidden request: a starting API server forbids every request until it has loaded the RBAC rules. Throws
   * a `PortError` of kind `throttled` if the API server that refused the request is still starting.
   */
  async #doubted(call: Call, forbidden: Answer, within: TimeLimit): Promise<Answer> {
    const message = forbidden.status?.message ?? ''
    const rule = message.slice(message.indexOf(' cannot '))
    let answer = forbidden
    if ((this.#believedUntilMs.get(rule) ?? 0) > performance.now()) return answer
    for (const pauseMs of DOUBT_MS) {
      await wait(pauseMs, undefined, { signal: within.signal }).catch(() => undefined)
      const { server } = answer
      const { code } = await this.#once({ doing: call.doing, path: '/readyz', alone: true }, within, server)
      if (code !== 200) {
        const message = `could not ${call.doing}: ${sayWhy(answer)}`
        throw new PortError('throttled', `${message}; ${server} is still starting (/readyz returned ${code})`)
      }
      answer = await this.#once({ ...call, alone: true }, within)
      if (!isForbiddenByRules(answer)) return answer
    }
    this.#believedUntilMs.set(rule, performance.now() + BELIEVED_MS)
    return answer
  }

  /** Tries one API server after another, or only the server `only`. The signal `within` can also abort `take`. */
  async #inTurn<T>(call: Call, within: AbortSignal, take: Take<T>, only?: string): Promise<T> {
    const session = await this.#session(call, within)
    const failedAtMs = (server: string) => this.#failedAtMs.get(server) ?? 0
    const servers = only === undefined ? session.servers.toSorted((a, b) => failedAtMs(a) - failedAtMs(b)) : [only]
    const failures: (Failure & { server: string })[] = []
    for (const [index, server] of servers.entries()) {
      const mayMove = call.method === undefined && index < servers.length - 1
      const sent = (firstByte: AbortSignal) => send(session, server, call, firstByte)
      try {
        const response = await (mayMove ? withDeadline(PATIENCE_MS, within, sent) : sent(within))
        addAbortSignal(within, response.body)
        if (mayMove && GATEWAY_CODES.includes(response.statusCode)) {
          await response.body.dump()
          throw new Error(`the server returned ${response.statusCode}`)
        }
        return await take(response, server)
      } catch (error) {
        const ended = within.aborted
        if (ended && !(within.reason instanceof DeadlineError)) throw within.reason
        const failure = failureOf(ended ? within.reason : error)
        this.#failedAtMs.set(server, performance.now())
        // A write may have taken effect, so its step must continue and find out.
        failures.push({ ...failure, server, isFinal: call.method === undefined && error instanceof TooLargeError })
        if (ended || (call.method !== undefined && !failure.unsent)) break
      }
    }
    throw noAnswerError(failures, call.doing)
  }

  async #session({ doing }: Call, within: AbortSignal): Promise<Session> {
    try {
      return await unlessAborted(this.#credentials.session(), within)
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error
      const advice = `It may be waiting for a login. To log in, run: ${this.#credentials.loginCommand}`
      throw new PortError('unreachable', `could not ${doing}: the kubeconfig plugin gave ${error.message}. ${advice}`)
    }
  }
}

/** Sends a request. Returns when the headers of the response have arrived. */
async function send(session: Session, server: string, call: Call, signal: AbortSignal): Promise<Response> {
  const url = new URL(server + call.path)
  for (const [name, value] of Object.entries(call.query ?? {})) url.searchParams.set(name, value)
  const asked = request(url, {
    dispatcher: session.dispatcher,
    method: call.method ?? 'GET',
    headers: {
      ...session.headers,
      'user-agent': 'noderoll',
      accept: 'application/json, */*',
      // The API server then packs each answer above 128 KiB. Nothing unpacks the stream of a watch.
      ...(call.query?.watch === undefined && { 'accept-encoding': 'gzip' }),
      // With this content type, the API server merges the patch into the object.
      'content-type': call.method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
    },
    body: call.body === undefined ? null : JSON.stringify(call.body),
    signal,
    reset: call.alone === true,
  })
  // The HTTP client undici reacts to an abort only after it has connected. `unlessAborted` rejects immediately.
  return await unlessAborted(asked, signal)
}
