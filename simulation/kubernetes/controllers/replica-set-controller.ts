import { isDeepStrictEqual } from 'node:util'
import { PODS, type Pod } from '../kinds/pod.ts'
import { REPLICA_SETS, type Workload, type WorkloadStatus } from '../kinds/workload.ts'
import { controllerOf, isTerminating, isTrue } from '../objects/api-object.ts'
import { deleteObject } from '../objects/deletion.ts'
import { matchesSelector } from '../objects/label-selector.ts'
import type { Registry } from '../objects/registry.ts'
import { type Change, keyOfObject, type Store } from '../objects/store.ts'
import { availabilityOf } from './availability.ts'
import type { Controller } from './controller.ts'
import { isActive, ownedBy, type PodsByOwner, podFromTemplate, workloadKeys } from './pod-creation.ts'

/** Keeps as many pods as a ReplicaSet requests. Replaces a terminating pod immediately, before the pod has stopped. */
export class ReplicaSetController implements Controller {
  readonly #store: Store
  readonly #registry: Registry
  readonly #pods: PodsByOwner
  /** Keys of pods that a ReplicaSet may have to adopt. */
  readonly #orphans = new Set<string>()

  constructor(registry: Registry, pods: PodsByOwner) {
    this.#registry = registry
    this.#store = registry.store
    this.#pods = pods
  }

  keysOf(change: Change): readonly string[] {
    const { resource, object } = change
    if (resource === PODS && controllerOf(object) === undefined) {
      const sets = this.#store
        .list(REPLICA_SETS, object.metadata.namespace)
        .filter((set) => selects(set, object as Pod))
      if (sets.length > 0) this.#orphans.add(keyOfObject(object))
      return sets.map(keyOfObject)
    }
    return workloadKeys(this.#store, REPLICA_SETS, change)
  }

  reconcile(key: string): number | undefined {
    const [namespace = '', name = ''] = key.split('/')
    const set = this.#store.find(REPLICA_SETS, namespace, name)
    if (set === undefined || isTerminating(set)) return undefined
    this.#claimPods(set)
    const active = this.#pods.get(set.metadata.uid).filter(isActive)
    const surplus = active.length - (set.spec.replicas ?? 1)
    for (let missing = -surplus; missing > 0; missing--) {
      this.#registry.createAnother(PODS, namespace, podFromTemplate(REPLICA_SETS, set))
    }
    for (const pod of surplus > 0 ? leastUsefulFirst(active).slice(0, surplus) : []) {
      deleteObject(this.#store, PODS, namespace, pod.metadata.name)
    }
    return this.#writeStatus(set)
  }

  /** Releases pods that no longer match, and adopts orphans (`ClaimPods` in Kubernetes' controller_ref_manager.go). */
  #claimPods(set: Workload): void {
    for (const pod of this.#pods.get(set.metadata.uid).filter((one) => isActive(one) && !selects(set, one))) {
      const { ownerReferences: _, ...metadata } = pod.metadata
      this.#store.put(PODS, { ...pod, metadata })
    }
    for (const key of this.#orphans) {
      const [namespace = '', name = ''] = key.split('/')
      const pod = this.#store.find(PODS, namespace, name)
      if (pod === undefined || !isActive(pod) || controllerOf(pod) !== undefined) this.#orphans.delete(key)
      else if (selects(set, pod))
        this.#store.put(PODS, { ...pod, metadata: { ...pod.metadata, ownerReferences: [ownedBy(REPLICA_SETS, set)] } })
    }
  }

  /** Returns the time until one more pod is available. */
  #writeStatus(set: Workload): number | undefined {
    const pods = this.#pods.get(set.metadata.uid)
    const active = pods.filter(isActive)
    const ready = active.filter((pod) => isTrue(pod.status.conditions, 'Ready'))
    const { available, nextMs } = availabilityOf(set, ready)
    const status: WorkloadStatus = {
      replicas: active.length,
      ...(active.length === 0 ? {} : { fullyLabeledReplicas: active.length }),
      ...(ready.length === 0 ? {} : { readyReplicas: ready.length }),
      ...(available === 0 ? {} : { availableReplicas: available }),
      terminatingReplicas: pods.filter(isTerminating).length,
      observedGeneration: set.metadata.generation ?? 0,
    } as WorkloadStatus
    if (!isDeepStrictEqual(status, set.status)) this.#store.put(REPLICA_SETS, { ...set, status })
    return nextMs
  }
}

/** The order in which a ReplicaSet deletes pods: the main rules of `ActivePodsWithRanks` in Kubernetes' controller_utils.go. */
function leastUsefulFirst(pods: readonly Pod[]): Pod[] {
  const progress = ({ spec, status }: Pod): number =>
    (spec.nodeName === undefined ? 0 : 2) + (isTrue(status.conditions, 'Ready') ? 1 : 0)
  const neighbors = ({ spec }: Pod): number => pods.filter((one) => one.spec.nodeName === spec.nodeName).length
  const readySince = ({ status }: Pod): string =>
    status.conditions?.find((one) => one.type === 'Ready' && one.status === 'True')?.lastTransitionTime ?? ''
  return pods.toSorted(
    (a, b) =>
      progress(a) - progress(b) ||
      neighbors(b) - neighbors(a) ||
      readySince(b).localeCompare(readySince(a)) ||
      Number(b.metadata.resourceVersion) - Number(a.metadata.resourceVersion),
  )
}

function selects(set: Workload, { metadata }: Pod): boolean {
  return set.metadata.namespace === metadata.namespace && matchesSelector(set.spec.selector, metadata.labels ?? {})
}
