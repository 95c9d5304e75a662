import { ApiError, badRequest, expired } from '../objects/api-error.ts'
import type { ApiObject } from '../objects/api-object.ts'
import { parseLabelSelector } from '../objects/label-selector.ts'
import type { Store } from '../objects/store.ts'
import { fieldSelectorIn, numberIn, type ResourceRequest } from './api-request.ts'
import { type Form, listInForm } from './representation.ts'

interface Position {
  /** All pages of the list show the objects at this resource version. */
  readonly version: number
  /** The key of the last object on the previous page. */
  readonly after: string
}

const TOO_OLD =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without ' +
  'the continue parameter.'

/** Returns one page of a list, sorted by key. All pages show the same resource version. Throws `ApiError`. */
export function listPage(store: Store, request: ResourceRequest, form: Form): object {
  const { resource, query } = request
  const matches = selectorIn(request)
  const limit = numberIn(query, 'limit') ?? 0
  const token = query.get('continue') ?? ''
  const position = token === '' ? { version: versionAskedFor(store, query), after: '' } : parseToken(token)
  const objects = objectsAt(store, request, position.version)
  const keys = [...objects.keys()].filter((key) => key > position.after).sort()
  const page: ApiObject[] = []
  let after: string | null = null
  let left = 0
  for (const key of keys) {
    const object = objects.get(key)
    if (object === undefined || !matches(object)) continue
    if (limit > 0 && page.length === limit) {
      left += 1
      continue
    }
    page.push(object)
    after = key
  }
  const isSelected = query.get('labelSelector') || query.get('fieldSelector')
  return listInForm(form, resource, page, {
    resourceVersion: String(position.version),
    ...(left === 0 || after === null ? {} : { continue: tokenOf({ version: position.version, after }) }),
    ...(left === 0 || isSelected ? {} : { remainingItemCount: left }),
  })
}

/** Returns a filter for the namespace and the selectors of the request. Throws `ApiError` if a selector is invalid. */
export function selectorIn({ resource, namespace, query }: ResourceRequest): (object: ApiObject) => boolean {
  const labels = parseLabelSelector(query.get('labelSelector') ?? '')
  const fields = fieldSelectorIn(query, resource)
  return (object) =>
    (namespace === '' || object.metadata.namespace === namespace) &&
    labels(object.metadata.labels ?? {}) &&
    fields.matches(object)
}

/**
 * Returns the resource version in `text`. Throws `ApiError` if it is not a number, or is newer than the current version
 * of the store.
 */
export function parseVersion(store: Store, text: string): number {
  if (!/^\d+$/.test(text)) {
    throw badRequest(
      `invalid resource version: resourceVersion: Invalid value: "${text}": strconv.ParseUint: parsing "${text}": invalid syntax`,
    )
  }
  const version = Number(text)
  if (version > store.version) {
    const message = `Timeout: Too large resource version: ${version}, current: ${store.version}`
    throw new ApiError(504, 'Timeout', message, {
      causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
      retryAfterSeconds: 1,
    })
  }
  return version
}

function versionAskedFor(store: Store, query: URLSearchParams): number {
  const version = parseVersion(store, query.get('resourceVersion') || '0')
  return query.get('resourceVersionMatch') === 'Exact' ? version : store.version
}

function objectsAt(store: Store, { resource, query }: ResourceRequest, version: number) {
  try {
    return store.listAt(resource, version)
  } catch (error) {
    throw query.get('continue') ? expired(TOO_OLD) : error
  }
}

function tokenOf({ version, after }: Position): string {
  const said = JSON.stringify({ v: 'meta.k8s.io/v1', rv: version, start: after })
  return Buffer.from(said).toString('base64url')
}

function parseToken(token: string): Position {
  try {
    const { rv, start } = JSON.parse(Buffer.from(token, 'base64url').toString()) as Record<string, unknown>
    if (typeof rv === 'number' && typeof start === 'string') return { version: rv, after: start }
  } catch {
    // Ignore the decoding error. The code below throws an error for every invalid token.
  }
  throw badRequest('invalid continue token: continue key is not valid')
}
