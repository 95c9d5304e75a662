import { type ApiObject, isTerminating, type OwnerReference } from '../objects/api-object.ts'
import { deleteObject } from '../objects/deletion.ts'
import type { ObjectIndex } from '../objects/object-index.ts'
import type { Resource } from '../objects/resource.ts'
import { RESOURCES, resourceOfKind } from '../objects/resources.ts'
import { type Change, keyOfObject, type Store } from '../objects/store.ts'
import type { Controller } from './controller.ts'

/** Deletes objects whose owners no longer exist. */
export class GarbageCollector implements Controller {
  readonly #store: Store
  readonly #dependents: ReadonlyMap<Resource, ObjectIndex<ApiObject>>

  /** `dependents` contains an index for each kind of object. Each index finds objects by the UID of their owner. */
  constructor(store: Store, dependents: ReadonlyMap<Resource, ObjectIndex<ApiObject>>) {
    this.#store = store
    this.#dependents = dependents
  }

  keysOf({ resource, object, before, deleted }: Change): readonly string[] {
    const { uid, ownerReferences = [] } = object.metadata
    if (!deleted) {
      // Check each new object that has an owner, because the owner may have been deleted before the object was created.
      return before === null && ownerReferences.length > 0 ? [word(resource, keyOfObject(object))] : []
    }
    return [...this.#dependents].flatMap(([kind, index]) =>
      index.get(uid).map((dependent) => word(kind, keyOfObject(dependent))),
    )
  }

  reconcile(key: string): undefined {
    const [index = '', namespace = '', name = ''] = key.split('/')
    const resource = RESOURCES[Number(index)]
    const object = resource && this.#store.find(resource, namespace, name)
    if (resource === undefined || object === undefined || isTerminating(object)) return
    const owners = object.metadata.ownerReferences ?? []
    if (owners.length === 0 || owners.some((owner) => this.#exists(owner, namespace))) return
    const { uid } = object.metadata
    deleteObject(this.#store, resource, namespace, name, { preconditions: { uid } })
  }

  /**
   * Checks whether an owner exists. Returns true for an unsupported kind of owner, so that the controller does not
   * delete the owner's objects.
   */
  #exists({ apiVersion, kind, name, uid }: OwnerReference, namespace: string): boolean {
    const resource = resourceOfKind(apiVersion, kind)
    if (resource === undefined) return true
    return this.#store.find(resource, resource.namespaced ? namespace : '', name)?.metadata.uid === uid
  }
}

function word(resource: Resource, key: string): string {
  return `${RESOURCES.indexOf(resource)}/${key}`
}
