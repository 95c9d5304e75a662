import { createHash } from 'node:crypto'
import { isFinished, PODS, type Pod } from '../kinds/pod.ts'
import type { PodSpec } from '../kinds/pod-spec.ts'
import type { PodTemplate, Workload } from '../kinds/workload.ts'
import { controllerOf, isTerminating, type JsonObject, type OwnerReference } from '../objects/api-object.ts'
import type { ObjectIndex } from '../objects/object-index.ts'
import { apiVersionOf, type Resource } from '../objects/resource.ts'
import type { Store } from '../objects/store.ts'

/** Index of pods by the UID of their owner. */
export type PodsByOwner = ObjectIndex<Pod>

export function ownedBy(resource: Resource, { metadata }: Workload): OwnerReference {
  return {
    ...{ apiVersion: apiVersionOf(resource), kind: resource.kind, name: metadata.name, uid: metadata.uid },
    ...{ controller: true, blockOwnerDeletion: true },
  }
}

/** Returns the request body for a new pod, built from the workload's template. */
export function podFromTemplate(
  resource: Resource,
  workload: Workload,
  labels: Readonly<Record<string, string>> = {},
  spec: Partial<PodSpec> = {},
): JsonObject {
  const { metadata = {}, spec: template } = workload.spec.template
  return {
    metadata: {
      generateName: `${workload.metadata.name}-`,
      labels: { ...metadata.labels, ...labels },
      ...(metadata.annotations === undefined ? {} : { annotations: metadata.annotations }),
      ...(metadata.finalizers === undefined ? {} : { finalizers: metadata.finalizers }),
      ownerReferences: [ownedBy(resource, workload)],
    },
    spec: { ...template, ...spec },
  }
}

/** Returns the key of the workload that controls the pod, or null if the workload is not of the kind `resource`. */
function keeperOf(store: Store, resource: Resource, pod: Pod): string | null {
  const owner = controllerOf(pod)
  if (owner?.kind !== resource.kind || owner.apiVersion !== apiVersionOf(resource)) return null
  const keeper = store.find(resource, pod.metadata.namespace ?? '', owner.name)
  return keeper?.metadata.uid === owner.uid ? `${keeper.metadata.namespace}/${owner.name}` : null
}

/** True until the pod finishes or its deletion starts. */
export function isActive(pod: Pod): boolean {
  return !isFinished(pod) && !isTerminating(pod)
}

/**
 * Returns the keys of the workloads to check after a change: the changed workload, or the workload that controls the
 * changed pod.
 */
export function workloadKeys(
  store: Store,
  resource: Resource,
  change: { readonly resource: Resource; readonly object: { readonly metadata: Workload['metadata'] } },
): readonly string[] {
  const { metadata } = change.object
  if (change.resource === resource) return [`${metadata.namespace}/${metadata.name}`]
  if (change.resource !== PODS) return []
  const keeper = keeperOf(store, resource, change.object as Pod)
  return keeper === null ? [] : [keeper]
}

const HASH_LENGTH = 10

export function hashOf(template: PodTemplate): string {
  return createHash('sha256').update(JSON.stringify(template)).digest('hex').slice(0, HASH_LENGTH)
}
