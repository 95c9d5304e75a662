import type { ApiObject } from './api-object.ts'

export type Verb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection'

/** One kind of Kubernetes object: its names in the API, and the rules that the API server applies to it. */
export interface Resource<T extends ApiObject = ApiObject> extends Rules<T> {
  /** API group, for example `apps`. Empty for the core group. */
  readonly group: string
  readonly version: string
  readonly plural: string
  readonly singular: string
  readonly kind: string
  readonly namespaced: boolean
  readonly shortNames: readonly string[]
  readonly categories: readonly string[]
  readonly verbs: readonly Verb[]
  /** True if the status has its own path, `/status`. Writes to other paths do not change the status. */
  readonly hasStatus: boolean
  /** True if `metadata.generation` increases with each change of the spec. */
  readonly hasGeneration: boolean
  /** True if an update may omit `resourceVersion`. Such an update overwrites any newer state. */
  readonly unconditionalUpdate: boolean
  /** True if a PUT request creates the object when it does not exist. */
  readonly createOnUpdate: boolean
  /** The fields that a field selector can use in addition to name and namespace. Each field is a path in the object. */
  readonly fields: readonly string[]
}

/** API rules that are different for each kind of object. */
export interface Rules<T extends ApiObject> {
  /** Sets defaults, and restores fields that a client may not change. `stored` is null for a new object. */
  complete?(object: T, stored: T | null): T
  /**
   * Applies rules that depend on other objects, such as the PriorityClass of a pod. Runs only for new objects. Throws
   * `ApiError`.
   */
  admit?(object: T, look: Look): T
  problems?(object: T, stored: T | null): readonly FieldProblem[]
}

/** An invalid field of an object. `message` has the same wording as in the API server. */
export interface FieldProblem {
  readonly reason: 'FieldValueInvalid' | 'FieldValueRequired' | 'FieldValueForbidden'
  readonly field: string
  readonly message: string
}

/** Read-only access to the stored objects. */
export interface Look {
  find<T extends ApiObject>(resource: Resource<T>, namespace: string, name: string): T | undefined
  list<T extends ApiObject>(resource: Resource<T>, namespace?: string): readonly T[]
}

const ALL_VERBS: readonly Verb[] = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch']

type Given<T extends ApiObject> = Pick<Resource<T>, 'group' | 'kind' | 'namespaced'> & Partial<Resource<T>>

/** Defines one kind of object. Missing fields get the values that most kinds have. */
export function defineResource<T extends ApiObject>(given: Given<T>): Resource<T> {
  const singular = given.kind.toLowerCase()
  return {
    version: 'v1',
    singular,
    plural: `${singular}s`,
    shortNames: [],
    categories: [],
    verbs: ALL_VERBS,
    hasStatus: false,
    hasGeneration: false,
    unconditionalUpdate: true,
    createOnUpdate: false,
    fields: [],
    ...given,
  }
}

/** Returns the `apiVersion` of a kind, for example `policy/v1`, or `v1` for the core group. */
export function apiVersionOf({ group, version }: Resource): string {
  return group === '' ? version : `${group}/${version}`
}
