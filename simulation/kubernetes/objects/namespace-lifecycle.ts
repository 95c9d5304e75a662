import { NAMESPACES } from '../kinds/namespace.ts'
import { forbidden, notFound } from './api-error.ts'
import { isTerminating, type ObjectMeta } from './api-object.ts'
import type { Look, Resource } from './resource.ts'

/** Throws `ApiError` if the namespace of a new object does not exist or is terminating. */
export function checkNamespace(
  look: Look,
  resource: Resource,
  { name, namespace = '' }: Pick<ObjectMeta, 'name' | 'namespace'>,
): void {
  if (!resource.namespaced) return
  const found = look.find(NAMESPACES, '', namespace)
  if (found === undefined) throw notFound(NAMESPACES, namespace)
  if (!isTerminating(found)) return
  throw forbidden(
    resource,
    name,
    `unable to create new content in namespace ${namespace} because it is being terminated`,
    [
      {
        reason: 'NamespaceTerminating',
        message: `namespace ${namespace} is being terminated`,
        field: 'metadata.namespace',
      },
    ],
  )
}
