import { Changes, type Unsubscribe } from '../../changes.ts'
import { expired } from './api-error.ts'
import type { ApiObject } from './api-object.ts'
import type { Look, Resource } from './resource.ts'

/** One write to the store. `before` is null for a new object. */
export interface Change {
  readonly resource: Resource
  readonly version: number
  readonly before: ApiObject | null
  /** After a deletion, this is the last state of the object, with the resource version of the deletion. */
  readonly object: ApiObject
  readonly deleted: boolean
}

/**
 * Stores the objects of all kinds. All kinds share one counter for resource versions. Keeps recent changes, so that a
 * watch can start from an earlier version.
 */
export class Store implements Look {
  readonly #objects = new Map<Resource, Map<string, ApiObject>>()
  readonly #changes = new Changes<Change>()
  readonly #kept: number
  #history: Change[] = []
  #version = 1
  /** The version of the newest change that was removed from the history. */
  #forgotten = 0

  /** `kept` is the number of recent changes that the store keeps for watches. */
  constructor(kept: number) {
    this.#kept = kept
  }

  get version(): number {
    return this.#version
  }

  /** Returns the kinds that have at least one stored object. */
  resources(): Resource[] {
    return [...this.#objects].filter(([, objects]) => objects.size > 0).map(([resource]) => resource)
  }

  find<T extends ApiObject>(resource: Resource<T>, namespace: string, name: string): T | undefined {
    return this.#of(resource).get(keyOf(namespace, name))
  }

  /** Returns the objects of one kind, in no particular order. */
  list<T extends ApiObject>(resource: Resource<T>, namespace = ''): readonly T[] {
    const all = [...this.#of(resource).values()]
    return namespace === '' ? all : all.filter(({ metadata }) => metadata.namespace === namespace)
  }

  /**
   * Returns the objects as they were at an earlier resource version. Throws `ApiError` if the history does not go back
   * to that version.
   */
  listAt(resource: Resource, version: number): ReadonlyMap<string, ApiObject> {
    const objects = new Map(this.#of(resource))
    for (const change of this.since(version).reverse()) {
      if (change.resource !== resource) continue
      const key = keyOfObject(change.object)
      if (change.before === null) objects.delete(key)
      else objects.set(key, change.before)
    }
    return objects
  }

  /** Creates or replaces an object. Returns it with its new resource version. */
  put<T extends ApiObject>(resource: Resource<T>, object: T): T {
    const objects = this.#of(resource)
    const key = keyOfObject(object)
    const before = objects.get(key) ?? null
    const stored = this.#versioned(object)
    objects.set(key, stored)
    this.#record({ resource, version: this.#version, before, object: stored, deleted: false })
    return stored
  }

  remove<T extends ApiObject>(resource: Resource<T>, object: T): T {
    const objects = this.#of(resource)
    const key = keyOfObject(object)
    const before = objects.get(key) ?? null
    const last = this.#versioned(object)
    objects.delete(key)
    this.#record({ resource, version: this.#version, before, object: last, deleted: true })
    return last
  }

  /**
   * Returns every change after a version. Throws an `ApiError` with status 410 if the history does not go back to that
   * version.
   */
  since(version: number): Change[] {
    if (version < this.#forgotten) {
      throw expired(`too old resource version: ${version} (${this.#forgotten})`)
    }
    let first = this.#history.length
    while (first > 0 && (this.#history[first - 1]?.version ?? 0) > version) first -= 1
    return this.#history.slice(first)
  }

  /** Deletes the recorded changes, as a restart of the API server does. The objects stay. */
  forgetHistory(): void {
    this.#history = []
    this.#forgotten = this.#version
  }

  subscribe(listener: (change: Change) => void): Unsubscribe {
    return this.#changes.subscribe(listener)
  }

  #versioned<T extends ApiObject>(object: T): T {
    this.#version += 1
    return { ...object, metadata: { ...object.metadata, resourceVersion: String(this.#version) } }
  }

  #record(change: Change): void {
    this.#history.push(change)
    // Remove old changes in large batches. Removing them one by one would move the whole array each time.
    if (this.#history.length > this.#kept * 2) {
      const gone = this.#history.splice(0, this.#history.length - this.#kept)
      this.#forgotten = gone.at(-1)?.version ?? this.#forgotten
    }
    this.#changes.emit(change)
  }

  #of<T extends ApiObject>(resource: Resource<T>): Map<string, T> {
    let objects = this.#objects.get(resource) as Map<string, T> | undefined
    if (objects === undefined) {
      objects = new Map()
      this.#objects.set(resource, objects)
    }
    return objects
  }
}

/** Returns the key of an object. The API server lists objects in the order of their keys. */
function keyOf(namespace: string, name: string): string {
  return `${namespace}/${name}`
}

export function keyOfObject({ metadata }: ApiObject): string {
  return keyOf(metadata.namespace ?? '', metadata.name)
}
