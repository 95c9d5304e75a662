import { randomUUID } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { gzipSync } from 'node:zlib'
import { PODS } from '../kinds/pod.ts'
import { ApiError, methodNotAllowed, noSuchResource, notFound, type Status } from '../objects/api-error.ts'
import type { ApiObject } from '../objects/api-object.ts'
import type { Registry } from '../objects/registry.ts'
import type { Resource } from '../objects/resource.ts'
import { ACCESS_REVIEWS, reviewAccess } from './access-review.ts'
import { type ApiRequest, type ResourceRequest, readRequest } from './api-request.ts'
import { type AuditLog, type AuditRecord, WRITING_VERBS } from './audit-log.ts'
import { authorize } from './authorize.ts'
import { discover } from './discovery.ts'
import type { Gate } from './gate.ts'
import { healthAt } from './health.ts'
import { listPage, parseVersion } from './list.ts'
import { sendPodLog } from './pod-log.ts'
import { type Form, formOf, inForm, listInForm } from './representation.ts'
import { KUBELETS, type User, type Users } from './users.ts'
import { startWatch } from './watch.ts'
import {
  type Body,
  handleCreate,
  handleDelete,
  handleDeleteCollection,
  handlePatch,
  handleUpdate,
  inNamespace,
  isCreatingUpdate,
} from './write-requests.ts'

export interface ApiServerParts {
  readonly registry: Registry
  readonly users: Users
  readonly audit: AuditLog
  /** While this gate is closed, every request waits. */
  readonly gate: Gate
  /** While this gate is closed, requests for objects wait. Health checks and discovery still respond. */
  readonly storage: Gate
}

interface Exchange {
  readonly incoming: IncomingMessage
  readonly response: ServerResponse
  readonly time: number
  /** `die()` aborts this signal, so that waiting requests stop. */
  readonly life: AbortSignal
  user: User | null
  request: ApiRequest | null
  body: Body
}

const NO_BODY: Body = { contentType: '', text: '' }

/** Serves the objects of a `Registry` as a Kubernetes API, and records each request in the audit log. */
export class ApiServer {
  readonly #parts: ApiServerParts
  #life = new AbortController()

  constructor(parts: ApiServerParts) {
    this.#parts = parts
  }

  /** Simulates a crash: pending requests get no response and make no further changes. */
  die(): void {
    this.#life.abort(new Error('the API server has died'))
    this.#life = new AbortController()
  }

  async handle(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const exchange: Exchange = {
      ...{ incoming, response, time: Date.now() },
      ...{ user: null, request: null, body: NO_BODY, life: this.#life.signal },
    }
    response.setHeader('audit-id', randomUUID())
    try {
      const text = await bodyOf(incoming)
      exchange.body = { contentType: incoming.headers['content-type'] ?? '', text }
      await this.#parts.gate.passed()
      exchange.life.throwIfAborted()
      await this.#answer(exchange)
    } catch (error) {
      const failure =
        error instanceof ApiError ? error : new ApiError(500, 'InternalError', `Internal error: ${String(error)}`)
      if (response.headersSent || exchange.life.aborted) response.destroy()
      else sendStatus(response, failure)
    }
    // Record a finished response immediately, because a test may read the audit log next. Record a watch when it ends.
    if (response.writableEnded) this.#record(exchange)
    else response.on('close', () => this.#record(exchange))
  }

  async #answer(exchange: Exchange): Promise<void> {
    const { incoming } = exchange
    const { users, registry } = this.#parts
    const user = users.authenticate(incoming.headers.authorization)
    exchange.user = user
    const request = readRequest(incoming.method ?? 'GET', incoming.url ?? '/')
    exchange.request = request
    const isReview = request.kind === 'path' && request.verb === 'post' && request.path === ACCESS_REVIEWS
    if (isReview && user.groups.includes('system:authenticated'))
      return sendJson(exchange.response, 201, reviewAccess(registry.store, user, exchange.body.text))
    authorize(registry.store, user, request)
    // Source: `UpdateResource` in k8s.io/apiserver, pkg/endpoints/handlers/update.go.
    if (request.kind !== 'path' && isCreatingUpdate(registry, request))
      authorize(registry.store, user, { ...request, verb: 'create' })
    if (request.kind === 'path') this.#answerPath(exchange, request.path, request.query)
    else await this.#answerResource(exchange, request)
  }

  #answerPath({ incoming, response }: Exchange, path: string, query: URLSearchParams): void {
    const health = healthAt(path, query.has('verbose'), this.#parts.storage.isOpen)
    const found = health === null ? discover(path, incoming.headers.host ?? '') : null
    if (found !== null) {
      sendJson(response, 200, found)
      return
    }
    response.writeHead(health?.code ?? 404, { 'content-type': 'text/plain; charset=utf-8' })
    response.end(health?.text ?? '404 page not found\n')
  }

  async #answerResource(exchange: Exchange, request: ResourceRequest): Promise<void> {
    const { incoming, response, body, life } = exchange
    const { registry, gate, storage } = this.#parts
    const { resource, verb } = request
    checkTarget(request)
    await storage.passed()
    life.throwIfAborted()
    const form = formOf(incoming.headers.accept)
    switch (verb) {
      case 'get':
        if (request.subresource === 'log') return sendPodLog(response, this.#one(request), request.query)
        return sendJson(response, 200, inForm(form, resource, this.#one(request)))
      case 'list':
        return sendJson(response, 200, listPage(registry.store, request, form))
      case 'watch':
        return startWatch({ store: registry.store, gate, request, form, response })
      case 'create':
        return send(response, form, resource, await handleCreate(registry, request, body, life))
      case 'update':
        return send(response, form, resource, handleUpdate(registry, request, body))
      case 'patch':
        return send(response, form, resource, handlePatch(registry, request, body))
      case 'delete':
        return send(response, form, resource, handleDelete(registry, request, body))
      case 'deletecollection': {
        const gone = handleDeleteCollection(registry, request, body)
        const resourceVersion = String(registry.store.version)
        return sendJson(response, 200, listInForm(form, resource, gone, { resourceVersion }))
      }
    }
  }

  #one(request: ResourceRequest): ApiObject {
    const { store } = this.#parts.registry
    parseVersion(store, request.query.get('resourceVersion') || '0')
    const found = store.find(request.resource, inNamespace(request), request.name)
    if (found === undefined) throw notFound(request.resource, request.name)
    return found
  }

  #record({ incoming, response, time, user, request, body }: Exchange): void {
    // The client got no response, so there is no result to record.
    if (!response.headersSent) return
    const target = request?.kind === 'resource' ? request : null
    const verb = request?.verb ?? (incoming.method ?? '').toLowerCase()
    const keepsBody = WRITING_VERBS.includes(verb) && !(user?.groups.includes(KUBELETS) ?? false)
    const sent = parsed(body.text)
    const record: AuditRecord = {
      time,
      user: user?.name ?? '',
      userAgent: incoming.headers['user-agent'] ?? '',
      verb,
      resource: target?.resource.plural ?? '',
      subresource: target?.subresource ?? '',
      namespace: target?.namespace ?? '',
      name: target?.name || nameIn(verb, sent),
      code: response.statusCode,
      ...(keepsBody && sent !== undefined ? { requestBody: sent } : {}),
      uri: incoming.url ?? '',
    }
    this.#parts.audit.add(record)
  }
}

const SUBRESOURCES: Readonly<Record<string, readonly string[]>> = {
  status: ['get', 'update', 'patch'],
  binding: ['create'],
  eviction: ['create'],
  log: ['get'],
}

/** Throws `ApiError` if the path does not exist or does not support the verb. */
function checkTarget({ resource, subresource, verb, name, namespace }: ResourceRequest): void {
  if (subresource !== '') {
    const exists =
      subresource === 'status' ? resource.hasStatus : resource.plural === PODS.plural && subresource in SUBRESOURCES
    if (!exists) throw noSuchResource()
    if (!SUBRESOURCES[subresource]?.includes(verb)) throw methodNotAllowed()
    return
  }
  const isOne = ['get', 'update', 'patch', 'delete'].includes(verb)
  const isNowhere = resource.namespaced && namespace === '' && (isOne || verb === 'create')
  if (!resource.verbs.includes(verb) || isNowhere || (isOne && name === '')) throw methodNotAllowed()
}

function send(
  response: ServerResponse,
  form: Form,
  resource: Resource,
  { code, object }: { readonly code: number; readonly object: ApiObject | Status },
): void {
  sendJson(response, code, isStatus(object) ? object : inForm(form, resource, object))
}

function isStatus(object: ApiObject | Status): object is Status {
  return object.kind === 'Status'
}

function sendStatus(response: ServerResponse, { code, status }: ApiError): void {
  const seconds = status.details?.retryAfterSeconds
  if (seconds !== undefined) response.setHeader('retry-after', String(seconds))
  sendJson(response, code, status)
}

/** Source: `defaultGzipThresholdBytes` in k8s.io/apiserver, pkg/endpoints/handlers/responsewriters/writers.go. */
const GZIP_ABOVE_BYTES = 128 * 1024

function sendJson(response: ServerResponse, code: number, body: object): void {
  const plain = Buffer.from(`${JSON.stringify(body)}\n`)
  const packs = plain.length > GZIP_ABOVE_BYTES && response.req.headers['accept-encoding']?.includes('gzip')
  const bytes = packs ? gzipSync(plain, { level: 1 }) : plain
  response.writeHead(code, {
    'content-type': 'application/json',
    'cache-control': 'no-cache, private',
    'content-length': bytes.length,
    ...(packs && { 'content-encoding': 'gzip' }),
  })
  response.end(bytes)
}

async function bodyOf(incoming: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  for await (const chunk of incoming as AsyncIterable<Buffer>) chunks.push(chunk)
  return Buffer.concat(chunks).toString()
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function nameIn(verb: string, sent: unknown): string {
  if (verb !== 'create') return ''
  return (sent as { metadata?: { name?: string } } | undefined)?.metadata?.name ?? ''
}
