import { PODS } from '../kinds/pod.ts'
import { ApiError, badRequest, conflict, DecodeError, methodNotAllowed, type Status } from '../objects/api-error.ts'
import { type ApiObject, isJsonObject, type JsonObject, partOf } from '../objects/api-object.ts'
import { bindPod } from '../objects/binding.ts'
import { type DeleteOptions, readDeleteOptions } from '../objects/delete-options.ts'
import { deleteObject } from '../objects/deletion.ts'
import { evictPod } from '../objects/eviction.ts'
import { checkNamespace } from '../objects/namespace-lifecycle.ts'
import type { Registry, UpdateOptions } from '../objects/registry.ts'
import type { Resource } from '../objects/resource.ts'
import { keyOfObject } from '../objects/store.ts'
import { readPatch } from '../patches/patch.ts'
import { isDryRun, numberIn, type ResourceRequest } from './api-request.ts'
import { selectorIn } from './list.ts'

/** A request body that is not parsed yet. */
export interface Body {
  readonly contentType: string
  readonly text: string
}

export interface Written {
  readonly code: 200 | 201
  readonly object: ApiObject | Status
}

/**
 * Handles a POST request, including evictions and bindings. Throws `ApiError`, or `AbortError` if the signal `life`
 * aborts during an eviction.
 */
export async function handleCreate(
  registry: Registry,
  request: ResourceRequest,
  body: Body,
  life: AbortSignal,
): Promise<Written> {
  const { resource, namespace, name, subresource, query } = request
  const { store } = registry
  const dryRun = isDryRun(query)
  if (subresource === '') {
    if (name !== '') throw methodNotAllowed()
    const object = registry.create(resource, inNamespace(request), objectIn(body, resource.kind), { dryRun })
    return { code: 201, object }
  }
  if (resource !== PODS) throw methodNotAllowed()
  checkNamespace(store, resource, { name, namespace })
  if (subresource === 'eviction') {
    const eviction = objectIn(body, 'Eviction')
    const object = await evictPod(store, { namespace, name, eviction, dryRun }, life)
    return { code: 201, object }
  }
  return { code: 201, object: bindPod(store, namespace, name, objectIn(body, 'Binding')) }
}

export function handleUpdate(registry: Registry, request: ResourceRequest, body: Body): Written {
  const { resource, name } = request
  const given = objectIn(body, resource.kind)
  const options = { ...updateOptions(request), replaces: true }
  const created = () => createdByUpdate(resource, name, given)
  return createdInstead(registry, request, created, resource.createOnUpdate, () =>
    registry.update(resource, inNamespace(request), name, () => given, options),
  )
}

/** True if this PUT request creates its object. It then also needs the permission `create`. */
export function isCreatingUpdate({ store }: Registry, request: ResourceRequest): boolean {
  const { verb, resource, name } = request
  return verb === 'update' && resource.createOnUpdate && store.find(resource, inNamespace(request), name) === undefined
}

export function handlePatch(registry: Registry, request: ResourceRequest, body: Body): Written {
  const { resource, name, query } = request
  const patch = readPatch(body.contentType, body.text)
  if (patch.mayCreate && !query.get('fieldManager')) {
    const message = 'Required value: is required for apply patch'
    throw new ApiError(422, 'Invalid', `PatchOptions.meta.k8s.io "" is invalid: fieldManager: ${message}`, {
      group: 'meta.k8s.io',
      kind: 'PatchOptions',
      causes: [{ reason: 'FieldValueRequired', message, field: 'fieldManager' }],
    })
  }
  const change = (stored: ApiObject) => patch.apply(stored as unknown as JsonObject)
  try {
    return createdInstead(
      registry,
      request,
      () => patch.apply({}),
      patch.mayCreate,
      () => registry.update(resource, inNamespace(request), name, change, updateOptions(request)),
    )
  } catch (error) {
    throw error instanceof DecodeError ? error.inPatch() : error
  }
}

export function handleDelete(registry: Registry, request: ResourceRequest, body: Body): Written {
  const { resource, name } = request
  const options = deleteOptionsIn(request, body)
  return { code: 200, object: deleteObject(registry.store, resource, inNamespace(request), name, options) }
}

/** Deletes each object that the selector matches. Returns the objects as they were before the deletion. */
export function handleDeleteCollection(
  { store }: Registry,
  request: ResourceRequest,
  body: Body,
): readonly ApiObject[] {
  const { resource, namespace } = request
  if (resource.namespaced && namespace === '') throw methodNotAllowed()
  const options = deleteOptionsIn(request, body)
  const objects = store.list(resource).filter(selectorIn(request))
  objects.sort((a, b) => (keyOfObject(a) < keyOfObject(b) ? -1 : 1))
  for (const { metadata } of objects) {
    deleteObject(store, resource, metadata.namespace ?? '', metadata.name, options)
  }
  return objects
}

/**
 * Returns the namespace in which the store keeps the object. A Namespace object itself is in no namespace, although
 * `request.namespace` is set.
 */
export function inNamespace({ resource, namespace }: ResourceRequest): string {
  return resource.namespaced ? namespace : ''
}

function createdInstead(
  registry: Registry,
  request: ResourceRequest,
  given: () => JsonObject,
  mayCreate: boolean,
  update: () => ApiObject,
): Written {
  const { resource, name } = request
  const namespace = inNamespace(request)
  if (!mayCreate || registry.store.find(resource, namespace, name) !== undefined) {
    return { code: 200, object: update() }
  }
  return {
    code: 201,
    object: registry.create(resource, namespace, given(), { dryRun: isDryRun(request.query) }),
  }
}

/**
 * Returns the object that a PUT request creates. Throws if the body has a UID, because the object with that UID no
 * longer exists.
 */
function createdByUpdate(resource: Resource, name: string, given: JsonObject): JsonObject {
  const { uid, resourceVersion: _, ...metadata } = partOf(given, 'metadata')
  if (uid) {
    throw conflict(resource, name, `Precondition failed: UID in precondition: ${uid}, UID in object meta: `)
  }
  return { ...given, metadata }
}

function updateOptions({ subresource, query }: ResourceRequest): UpdateOptions {
  return { status: subresource === 'status', dryRun: isDryRun(query) }
}

/** Reads the delete options from the body. Uses the query parameters only if there is no body. */
function deleteOptionsIn({ query }: ResourceRequest, { text }: Body): DeleteOptions {
  const body = text === '' ? null : objectIn({ contentType: '', text }, 'DeleteOptions')
  if (body?.propagationPolicy === 'Orphan' || query.get('propagationPolicy') === 'Orphan') {
    throw badRequest('propagationPolicy: Unsupported value: "Orphan": dependents always go with their owner here')
  }
  if (body !== null) return readDeleteOptions(body)
  const gracePeriodSeconds = numberIn(query, 'gracePeriodSeconds')
  return {
    ...(gracePeriodSeconds === null ? {} : { gracePeriodSeconds }),
    ...(isDryRun(query) ? { dryRun: true } : {}),
  }
}

function objectIn({ contentType, text }: Body, kind: string): JsonObject {
  if (contentType !== '' && !/^(application\/json|\*\/\*)/.test(contentType)) {
    throw new ApiError(415, 'UnsupportedMediaType', '415: Unsupported Media Type', {})
  }
  try {
    const value: unknown = JSON.parse(text)
    if (isJsonObject(value)) return value
  } catch {
    // Ignore the parsing error. The code below throws an error for every invalid body.
  }
  const shown = text === '' ? '<empty>' : text.slice(0, 100)
  throw badRequest(`the object provided is unrecognized (must be of type ${kind}): ${shown}`)
}
