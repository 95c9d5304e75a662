import { AsyncLocalStorage } from 'node:async_hooks'
import { ComputeManagementClient } from '@azure/arm-compute'
import {
  createDefaultHttpClient,
  createPipelineRequest,
  type PipelineRequest,
  type PipelineResponse,
  type SendRequest,
} from '@azure/core-rest-pipeline'
import type { z } from 'zod'
import { answerWithin, DeadlineError } from '../../ports/deadline.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'
import type { OperationState } from '../../ports/machines.ts'
import { AtOnce } from './at-once.ts'
import type { AzureEnvironment } from './environment.ts'
import { asPortError, secondsOf } from './errors.ts'
import { workerCredential } from './identity.ts'
import { mfaClaims, mfaClaimsIn, mfaError, tenantOf } from './mfa.ts'
import { operationStateOf } from './operation.ts'
import { OperationPolls } from './operation-polls.ts'
import type { AzureOptions } from './options.ts'
import { type Pace, Places, paceOf } from './pace.ts'
import { limitedResource } from './resource-reads.ts'
import { understood } from './schema.ts'
import { trustOnly } from './trust.ts'

/** A call of the Azure SDK. If it reads a list, the SDK sends one request for each page. */
interface Call {
  /** The call as shown in error messages, such as `start w-1`. */
  readonly what: string
  readonly signal: AbortSignal
  /** The id of the machine or group that the call changes. Missing if the call only reads. */
  readonly changes?: string
  /** The last response. */
  response?: PipelineResponse
  isStart?: boolean
  /** Set if Azure has answered the last request of a change with a demand for MFA. */
  mfaClaims?: string | undefined
}

/**
 * Time limit of one request. Must not exceed `REQUEST_SECONDS`: after a takeover of the Lease, noderoll waits this time
 * for requests of the previous rollout.
 */
const DEADLINE_MS = 10_000
/** Time limit for reading the list of VM sizes, which is several megabytes. */
const SIZES_DEADLINE_MS = 30_000
const READS_AT_ONCE = 32

/**
 * Sends requests to Azure. If the rate limit is reached, a read waits, but a change fails. The caller must check the
 * machine again before it repeats the change.
 */
export class AzureClient {
  /** The resource group that contains the machines of the cluster. */
  readonly resourceGroup: string
  readonly #compute: ComputeManagementClient
  readonly #http = createDefaultHttpClient()
  readonly #endpoint: string
  readonly #scope: string
  readonly pace: Pace
  readonly places: Places
  readonly #calls = new AsyncLocalStorage<Call>()
  readonly #isBeforeChange = new AsyncLocalStorage<true>()
  readonly #polls: OperationPolls
  readonly #reads = new AtOnce(READS_AT_ONCE)
  #tenant: string | undefined

  constructor({ subscriptionId, resourceGroup }: AzureOptions, environment: AzureEnvironment) {
    const { endpoint, scope, ca, requestsPerSecond } = environment
    this.resourceGroup = resourceGroup
    this.#endpoint = endpoint
    this.#scope = scope
    this.pace = paceOf(endpoint, subscriptionId, requestsPerSecond)
    this.places = new Places(this.pace.writes)
    this.#polls = new OperationPolls(this.pace.refillMs)
    const trust = trustOnly(ca)
    this.#compute = new ComputeManagementClient(workerCredential(environment), subscriptionId, {
      endpoint,
      // The SDK must not retry: it would wait inside the activity, and Temporal already retries failed activities.
      retryOptions: { maxRetries: 0 },
      credentials: { scopes: [scope] },
      ...trust,
    })
    const limits = { name: 'limits', sendRequest: this.#send.bind(this) }
    // The SDK runs the phase `Serialize` first. So the time limit includes the request for an access token.
    this.#compute.pipeline.addPolicy(limits, { phase: 'Serialize' })
    this.#compute.pipeline.addPolicy({ name: 'mfa', sendRequest: this.#noteMfa.bind(this) }, { afterPhase: 'Sign' })
  }

  /** Reads one resource, or returns null if it does not exist. */
  async find<T>(
    what: string,
    schema: z.ZodType<T>,
    signal: AbortSignal,
    read: (compute: ComputeManagementClient) => Promise<unknown>,
  ): Promise<T | null> {
    try {
      return understood(what, schema, await this.#call({ what, signal }, read))
    } catch (error) {
      if (portErrorKind(error) === 'notFound') return null
      throw error
    }
  }

  async list<T>(
    what: string,
    schema: z.ZodType<T>,
    signal: AbortSignal,
    read: (compute: ComputeManagementClient) => AsyncIterable<unknown>,
  ): Promise<T[]> {
    const items: T[] = []
    await this.#call({ what, signal }, async (compute) => {
      for await (const item of read(compute)) items.push(understood(what, schema, item))
    })
    return items
  }

  /** Runs reads without a wait for the limit of their resource, so that the caller's last checks stay valid. */
  beforeChange<T>(read: () => Promise<T>): Promise<T> {
    return this.#isBeforeChange.run(true, read)
  }

  /**
   * Sends a change of the machine or group `id`. Returns the URL of the operation, or null if Azure returned no URL.
   * Throws a `PortError` of kind `throttled` if the rate limit is reached.
   */
  async accept(
    id: string,
    what: string,
    signal: AbortSignal,
    change: (compute: ComputeManagementClient) => { submitted(): Promise<void> },
  ): Promise<string | null> {
    const call: Call = { what, signal, changes: id }
    // Wait only until Azure has accepted the change. noderoll checks the result later with `operation`.
    await this.#call(call, (compute) => change(compute).submitted())
    const operation = call.response?.headers.get('azure-asyncoperation') ?? null
    if (operation !== null) this.#polls.note(operation, { kind: 'running' }, retryAfterOf(call.response))
    return operation
  }

  /** Reads the state of an operation from the URL that `accept` returned. */
  async operation(url: string, signal: AbortSignal): Promise<OperationState> {
    if (!this.#mayAsk(url))
      return { kind: 'forgotten', why: `Azure returned an operation URL on another server: ${url.slice(0, 100)}` }
    const recent = this.#polls.recentState(url)
    if (recent !== null) return recent
    const call: Call = { what: 'read the state of an operation', signal }
    const response = await this.#call(call, ({ pipeline }) =>
      pipeline.sendRequest(this.#http, createPipelineRequest({ url })),
    )
    let state: OperationState = { kind: 'running' }
    try {
      state = operationStateOf(response)
      return state
    } finally {
      this.#polls.note(url, state, retryAfterOf(response))
    }
  }

  /** True if the URL is on the worker's Azure endpoint. No other server may receive the worker's access token. */
  #mayAsk(url: string): boolean {
    return URL.canParse(url) && new URL(url).origin === new URL(this.#endpoint).origin
  }

  async #call<T>(call: Call, send: (compute: ComputeManagementClient) => Promise<T>): Promise<T> {
    try {
      return await this.#calls.run(call, () => send(this.#compute))
    } catch (error) {
      call.signal.throwIfAborted()
      if (error instanceof PortError) throw error
      // Calls share one request for a token, so the challenge of another call can keep this one from being sent.
      const claims = call.mfaClaims ?? mfaClaims(String(error))
      if (claims !== undefined && call.changes !== undefined)
        throw mfaError({
          what: call.what,
          claims,
          scope: this.#scope,
          tenant: this.#tenant,
          isStart: call.isStart === true,
        })
      if (error instanceof DeadlineError)
        throw new PortError('unreachable', `the Azure request "${call.what}" failed: ${error.message}`)
      throw asPortError(call.what, error, call.response?.bodyAsText)
    }
  }

  /** After a challenge, the SDK drops Azure's response. It throws the error of its credential, or sends again. */
  async #noteMfa(request: PipelineRequest, next: SendRequest): Promise<PipelineResponse> {
    this.#tenant = tenantOf(request)
    if (request.method === 'GET') return next(request)
    const call = this.#calls.getStore() as Call
    call.mfaClaims = undefined
    const response = await next(request)
    call.mfaClaims = mfaClaimsIn(response)
    return response
  }

  /** The SDK calls this method for each request, also for each page of a list. */
  async #send(request: PipelineRequest, next: SendRequest): Promise<PipelineResponse> {
    const call = this.#calls.getStore() as Call
    const { what, signal } = call
    if (!this.#mayAsk(request.url))
      throw new PortError(
        'refused',
        `the Azure request "${what}" failed: the URL of the next page is on another server: ${request.url.slice(0, 100)}; check NODEROLL_AZURE_ENDPOINT`,
      )
    signal.throwIfAborted()
    call.isStart = request.method === 'POST' && new URL(request.url).pathname.endsWith('/start')
    const resource = request.method === 'GET' ? limitedResource(new URL(request.url).pathname) : null
    const send = (within: AbortSignal) => this.#sendNow({ ...call, signal: within }, request, next, resource?.key)
    const isLaterPage = call.response !== undefined
    const { resources } = this.pace
    if (resource === null) call.response = await send(signal)
    else if (isLaterPage || this.#isBeforeChange.getStore())
      call.response = await resources.atOnce(resource, signal, send)
    else call.response = await resources.inTurn(resource, request.url, signal, send)
    return call.response
  }

  /** Sends a request within the limits of the subscription. */
  async #sendNow(
    { what, signal, changes }: Call,
    request: PipelineRequest,
    next: SendRequest,
    resource: string | undefined,
  ): Promise<PipelineResponse> {
    const kind = kindOf(request)
    const { quiet, reads, vmLists } = this.pace
    quiet.mustBeOver(kind, what)
    if (resource !== undefined) quiet.mustBeOver(resource, what)
    if (/\/microsoft\.compute\/virtualmachines$/i.test(new URL(request.url).pathname)) await vmLists.turn(signal)
    if (changes === undefined) await reads.turn(signal)
    else this.places.use(changes, what)
    const limitMs = kind.endsWith('/skus') ? SIZES_DEADLINE_MS : DEADLINE_MS
    const send = (): Promise<PipelineResponse> =>
      answerWithin(limitMs, signal, (abortSignal) => {
        request.abortSignal = abortSignal
        return next(request)
      })
    // A change must not wait behind reads, because the caller has just checked that it is safe.
    const response = await (changes === undefined ? this.#reads.run(send) : send())
    if (response.status !== 429) return response
    // One throttled resource must not block the others: one of them may be a stopped VM that must start.
    const isForAll = /Subscription(RequestsThrottled|Maximum)/.test(response.bodyAsText ?? '')
    quiet.begin(isForAll ? kind : (resource ?? kind), retryAfterOf(response) ?? 1)
    return response
  }
}

function retryAfterOf(response: PipelineResponse | undefined): number | null {
  return secondsOf(response?.headers.get('retry-after'))
}

/** Azure throttles each kind of request separately. A kind is a method and a path without the names of resources. */
function kindOf({ method, url }: PipelineRequest): string {
  return `${method} ${new URL(url).pathname.replace(/(\/[^/]+)\/[^/]+/g, '$1/*')}`
}
