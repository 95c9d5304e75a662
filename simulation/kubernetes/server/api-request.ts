import { badRequest, methodNotAllowed, noSuchResource } from '../objects/api-error.ts'
import type { Resource, Verb } from '../objects/resource.ts'
import { findResource, isServed } from '../objects/resources.ts'
import { type FieldSelector, parseFieldSelector } from './field-selector.ts'

export type ApiRequest = ResourceRequest | PathRequest

export interface ResourceRequest {
  readonly kind: 'resource'
  readonly verb: Verb
  readonly resource: Resource
  readonly subresource: string
  /**
   * The namespace of the object. For a Namespace object, this is its own name, as RBAC rules and the audit log expect.
   */
  readonly namespace: string
  /** The name of the object, from the path or from a field selector such as `metadata.name=w-1`. */
  readonly name: string
  readonly query: URLSearchParams
}

/** A request whose path does not belong to a Kubernetes resource, such as `/version`. */
export interface PathRequest {
  readonly kind: 'path'
  readonly verb: string
  readonly path: string
  readonly query: URLSearchParams
}

const VERBS: Readonly<Record<string, Verb>> = {
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
}

/** Parses a request. Throws an `ApiError` with status 404 if the URL contains an unknown kind of object. */
export function readRequest(method: string, url: string): ApiRequest {
  const { pathname, searchParams: query } = new URL(url, 'https://localhost')
  const words = pathname
    .split('/')
    .filter((word) => word !== '')
    .map(decoded)
  const [root, ...rest] = words
  const inGroup = root === 'apis' ? rest.splice(0, 1)[0] : ''
  const version = rest.shift()
  const isObject = ['api', 'apis'].includes(root ?? '') && version !== undefined && rest.length > 0
  // Like a real API server, treat a URL with an unknown API group or version as a path without a resource.
  if (!isObject || !isServed(inGroup ?? '', version)) {
    return { kind: 'path', verb: method.toLowerCase(), path: pathname, query }
  }
  const { namespace, plural, name, subresource } = target(rest)
  const resource = findResource(inGroup ?? '', version, plural)
  if (resource === undefined || rest.length > 5) throw noSuchResource()
  const verb = verbOf(method, name, query)
  const selected = ['list', 'watch'].includes(verb) ? fieldSelectorIn(query, resource).name : null
  return { kind: 'resource', verb, resource, subresource, namespace, name: name || (selected ?? ''), query }
}

export function fieldSelectorIn(query: URLSearchParams, resource: Resource): FieldSelector {
  return parseFieldSelector(query.get('fieldSelector') ?? '', resource)
}

/** Returns an integer query parameter, or null if it is missing. Throws `ApiError` if it is not an integer. */
export function numberIn(query: URLSearchParams, name: string): number | null {
  const text = query.get(name)
  if (text === null || text === '') return null
  if (!/^-?\d+$/.test(text)) throw badRequest(`strconv.ParseInt: parsing "${text}": invalid syntax`)
  return Number(text)
}

export function isDryRun(query: URLSearchParams): boolean {
  return query.getAll('dryRun').includes('All')
}

/**
 * Splits the path of an object. In `namespaces/a`, the object is the namespace `a`. In `namespaces/a/pods/b`, it is a
 * pod.
 */
function target(words: readonly string[]) {
  const [first = '', second = '', ...others] = words
  if (first !== 'namespaces' || others.length === 0 || ['status', 'finalize'].includes(others[0] ?? '')) {
    const namespace = first === 'namespaces' ? second : ''
    return { namespace, plural: first, name: second, subresource: others.join('/') }
  }
  const [plural = '', name = '', ...subresource] = others
  return { namespace: second, plural, name, subresource: subresource.join('/') }
}

function verbOf(method: string, name: string, query: URLSearchParams): Verb {
  if (method === 'GET') {
    if (name !== '') return 'get'
    return ['true', '1'].includes(query.get('watch') ?? '') ? 'watch' : 'list'
  }
  const verb = VERBS[method]
  if (verb === undefined) throw methodNotAllowed()
  return verb === 'delete' && name === '' ? 'deletecollection' : verb
}

function decoded(word: string): string {
  try {
    return decodeURIComponent(word)
  } catch {
    return word
  }
}
