import { NAMESPACES } from '../kinds/namespace.ts'
import { isTerminating } from '../objects/api-object.ts'
import { deleteObject } from '../objects/deletion.ts'
import { RESOURCES } from '../objects/resources.ts'
import type { Change, Store } from '../objects/store.ts'
import type { Controller } from './controller.ts'

/** Deletes the content of a terminating namespace, then the namespace itself. */
export class NamespaceController implements Controller {
  readonly #store: Store

  constructor(store: Store) {
    this.#store = store
  }

  keysOf({ resource, object, deleted }: Change): readonly string[] {
    if (resource === NAMESPACES) return [object.metadata.name]
    const { namespace } = object.metadata
    return deleted && namespace !== undefined ? [namespace] : []
  }

  reconcile(name: string): undefined {
    const namespace = this.#store.find(NAMESPACES, '', name)
    if (namespace === undefined || !isTerminating(namespace)) return
    const content = RESOURCES.filter(({ namespaced }) => namespaced).flatMap((resource) =>
      this.#store.list(resource, name).map((object) => ({ resource, object })),
    )
    for (const { resource, object } of content) {
      if (!isTerminating(object)) deleteObject(this.#store, resource, name, object.metadata.name)
    }
    const isEmpty = RESOURCES.every((resource) => !resource.namespaced || this.#store.list(resource, name).length === 0)
    if (isEmpty) this.#store.remove(NAMESPACES, { ...namespace, spec: {} })
  }
}
