import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { PortError } from '../../../ports/errors.ts'
import type { Versioned } from '../../../ports/records.ts'
import type { KubernetesApi } from '../client/api.ts'
import { isForbiddenByRules } from '../client/errors.ts'
import { find, METADATA, objectIn } from '../client/objects.ts'

/** Schemas of stored objects must keep unknown fields, so that a write does not delete fields of other clients. */
export const STORED_METADATA = METADATA.loose().extend({ resourceVersion: z.string().min(1) })

type Stored<Fields> = Fields & { readonly metadata: z.infer<typeof STORED_METADATA> }

/** A kind of Kubernetes object, with functions that convert its `Fields` to a `Value` and back. */
export interface Kind<Fields, Value> {
  readonly apiVersion: string
  readonly kind: string
  /** The resource name in the API path, such as `leases`. */
  readonly plural: string
  /** True if the API server creates a missing object on a PUT. Unlike a POST, RBAC can limit that to one name. */
  readonly isCreatedByUpdate?: true
  readonly schema: z.ZodType<Stored<Fields>>
  /** Returns the value in `found`, or an empty value if `found` is null. `where` is the object's name for errors. */
  valueIn(found: Fields | null, where: string): Value
  /** Returns the fields to write. They include everything in `found` that other clients wrote. */
  fieldsFor(value: Value, found: Fields | null): Fields
}

const NAME = 'noderoll'

/** A Kubernetes object named `noderoll`. A write fails if another client has changed the object since it was read. */
export class StoredObject<Fields, Value> {
  readonly #api: KubernetesApi
  readonly #kind: Kind<Fields, Value>
  readonly #namespace: string
  readonly #collection: string
  /** The object as shown in error messages, such as "the Lease kube-system/noderoll". */
  readonly #where: string
  #lastRead: Stored<Fields> | null = null

  constructor(api: KubernetesApi, kind: Kind<Fields, Value>, namespace: string) {
    const { apiVersion, plural } = kind
    const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`
    this.#api = api
    this.#kind = kind
    this.#namespace = namespace
    this.#collection = `${root}/namespaces/${encodeURIComponent(namespace)}/${plural}`
    this.#where = `the ${kind.kind} ${namespace}/${NAME}`
  }

  async read(signal: AbortSignal): Promise<Versioned<Value>> {
    const call = { doing: `read ${this.#where}`, path: `${this.#collection}/${NAME}` }
    const found = await find(this.#api, call, this.#kind.schema, signal)
    this.#lastRead = found
    return { value: this.#kind.valueIn(found, this.#where), version: found?.metadata.resourceVersion ?? null }
  }

  /**
   * Updates the object, or creates it if `version` is null. Throws a `PortError` of kind `conflict` if `version` is out
   * of date.
   */
  async write(value: Value, version: string | null, signal: AbortSignal): Promise<Versioned<Value>> {
    if (version !== null && this.#lastRead?.metadata.resourceVersion !== version) await this.read(signal)
    const found = version === null ? null : this.#lastRead
    if (version !== null && found?.metadata.resourceVersion !== version)
      throw this.#conflict('another client has changed the object')
    const { apiVersion, kind, fieldsFor, valueIn } = this.#kind
    const fields = fieldsFor(value, found)
    const written = valueIn(fields, this.#where)
    const isStoredIn = (one: Fields) => isDeepStrictEqual(valueIn(one, this.#where), written)
    if (found !== null && isStoredIn(found)) return { value: written, version }
    const labels = { 'app.kubernetes.io/managed-by': NAME }
    const base = found ?? { metadata: { name: NAME, namespace: this.#namespace, labels } }
    const metadata = { ...base.metadata, ...(fields as { metadata?: object }).metadata }
    const stored = await this.#send({ ...base, apiVersion, kind, ...fields, metadata }, found === null, signal)
    if (!isStoredIn(stored)) throw this.#conflict('the API server accepted the change, but did not store it')
    return { value: written, version: stored.metadata.resourceVersion }
  }

  async #send(body: object, isNew: boolean, signal: AbortSignal): Promise<Stored<Fields>> {
    const doing = `write ${this.#where}`
    const method = isNew && !this.#kind.isCreatedByUpdate ? 'POST' : 'PUT'
    const path = method === 'POST' ? this.#collection : `${this.#collection}/${NAME}`
    const answer = await this.#api.call({ doing, method, path, body }, signal)
    if (!isNew && answer.code === 404 && answer.status !== null) throw this.#conflict('the object no longer exists')
    // The API server refuses a PUT without a resourceVersion for a Lease that exists.
    if (isNew && answer.code === 422 && answer.status?.message?.includes('resourceVersion'))
      throw this.#conflict('another client has created the object')
    if (isNew && isForbiddenByRules(answer)) {
      const why = 'the object does not exist, and noderoll has no permission to create it'
      const fix = `create it from deploy/records.yaml in the namespace ${this.#namespace}`
      throw new PortError('refused', `could not ${doing}: ${why}; ${fix}`, { notAllowed: true })
    }
    return objectIn(answer, this.#kind.schema, doing)
  }

  #conflict(why: string): PortError {
    return new PortError('conflict', `could not write ${this.#where}: ${why}`)
  }
}
