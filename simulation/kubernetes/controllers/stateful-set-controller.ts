import { isDeepStrictEqual } from 'node:util'
import { isFinished, PODS, type Pod } from '../kinds/pod.ts'
import { STATEFUL_SETS, type StatefulSet } from '../kinds/workload.ts'
import { isTerminating, isTrue } from '../objects/api-object.ts'
import { deleteObject } from '../objects/deletion.ts'
import type { Registry } from '../objects/registry.ts'
import type { Change, Store } from '../objects/store.ts'
import { availabilityOf } from './availability.ts'
import type { Controller } from './controller.ts'
import { hashOf, type PodsByOwner, podFromTemplate, workloadKeys } from './pod-creation.ts'

/**
 * Keeps the pods `name-0`, `name-1`, … of a StatefulSet. Recreates a pod only after the old pod with that name is
 * deleted. A changed template affects only new pods.
 */
export class StatefulSetController implements Controller {
  readonly #store: Store
  readonly #registry: Registry
  readonly #pods: PodsByOwner

  constructor(registry: Registry, pods: PodsByOwner) {
    this.#registry = registry
    this.#store = registry.store
    this.#pods = pods
  }

  keysOf(change: Change): readonly string[] {
    return workloadKeys(this.#store, STATEFUL_SETS, change)
  }

  reconcile(key: string): number | undefined {
    const [namespace = '', name = ''] = key.split('/')
    const set = this.#store.find(STATEFUL_SETS, namespace, name)
    if (set === undefined || isTerminating(set)) return undefined
    const replicas = set.spec.replicas ?? 1
    this.#fill(set, replicas)
    this.#shrink(set, replicas)
    return this.#writeStatus(set)
  }

  /**
   * Creates the pods in order. Each pod waits until all earlier pods are available, unless `podManagementPolicy` is
   * `Parallel`.
   */
  #fill(set: StatefulSet, replicas: number): void {
    const { namespace = '', name } = set.metadata
    for (let ordinal = 0; ordinal < replicas; ordinal++) {
      const podName = `${name}-${ordinal}`
      const pod = this.#store.find(PODS, namespace, podName)
      if (pod === undefined) this.#registry.create(PODS, namespace, podOf(set, ordinal, podName))
      else if (isFinished(pod) && !isTerminating(pod)) deleteObject(this.#store, PODS, namespace, podName)
      const serves =
        pod !== undefined && !isTerminating(pod) && isReady(pod) && availabilityOf(set, [pod]).available > 0
      if (!serves && set.spec.podManagementPolicy !== 'Parallel') return
    }
  }

  #shrink(set: StatefulSet, replicas: number): void {
    const surplus = this.#pods
      .get(set.metadata.uid)
      .filter((pod) => ordinalOf(pod) >= replicas)
      .sort((a, b) => ordinalOf(b) - ordinalOf(a))
    for (const pod of surplus) {
      if (!isTerminating(pod)) deleteObject(this.#store, PODS, set.metadata.namespace ?? '', pod.metadata.name)
      if (set.spec.podManagementPolicy !== 'Parallel') return
    }
  }

  /** Returns the time until one more pod is available. */
  #writeStatus(set: StatefulSet): number | undefined {
    const pods = this.#pods.get(set.metadata.uid)
    const ready = pods.filter((pod) => !isTerminating(pod) && isReady(pod))
    const { available, nextMs } = availabilityOf(set, ready)
    const status = {
      observedGeneration: set.metadata.generation ?? 0,
      replicas: pods.length,
      updateRevision: revisionOf(set),
      ...(pods.length === 0 ? {} : { currentReplicas: pods.length, updatedReplicas: pods.length }),
      ...(ready.length === 0 ? {} : { readyReplicas: ready.length }),
      ...{ collisionCount: 0, availableReplicas: available },
    }
    if (!isDeepStrictEqual(status, set.status)) this.#store.put(STATEFUL_SETS, { ...set, status })
    return nextMs
  }
}

function podOf(set: StatefulSet, ordinal: number, name: string) {
  const labels = {
    'apps.kubernetes.io/pod-index': String(ordinal),
    'controller-revision-hash': revisionOf(set),
    'statefulset.kubernetes.io/pod-name': name,
  }
  const subdomain = set.spec.serviceName === undefined ? {} : { subdomain: set.spec.serviceName }
  const pod = podFromTemplate(STATEFUL_SETS, set, labels, { hostname: name, ...subdomain })
  return { ...pod, metadata: { ...(pod.metadata as object), name } }
}

/** Without a partition, each new pod gets this revision (`newVersionedStatefulSetPod` in pkg/controller/statefulset). */
function revisionOf({ metadata, spec }: StatefulSet): string {
  return `${metadata.name}-${hashOf(spec.template)}`
}

function isReady({ status }: Pod): boolean {
  return status.phase === 'Running' && isTrue(status.conditions, 'Ready')
}

function ordinalOf({ metadata }: Pod): number {
  return Number(metadata.name.slice(metadata.name.lastIndexOf('-') + 1))
}
