import { isDeepStrictEqual } from 'node:util'
import { NODES, type Node } from '../kinds/node.ts'
import { isFinished, PODS, type Pod } from '../kinds/pod.ts'
import type { PodSpec, Toleration } from '../kinds/pod-spec.ts'
import { DAEMON_SETS, type Workload, type WorkloadStatus } from '../kinds/workload.ts'
import { isTerminating, isTrue } from '../objects/api-object.ts'
import { deleteObject } from '../objects/deletion.ts'
import type { Registry } from '../objects/registry.ts'
import { type Change, keyOfObject, type Store } from '../objects/store.ts'
import type { Controller } from './controller.ts'
import { isWanted, untolerated } from './node-fit.ts'
import { type PodsByOwner, podFromTemplate, workloadKeys } from './pod-creation.ts'

/**
 * Tolerations that the controller adds to every DaemonSet pod. For example, they let the pod run on a cordoned node.
 */
const TOLERATED: readonly Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
]

/** Keeps one pod of a DaemonSet on each node that the pod may run on. A changed template affects only new pods. */
export class DaemonSetController implements Controller {
  readonly #store: Store
  readonly #registry: Registry
  readonly #pods: PodsByOwner

  constructor(registry: Registry, pods: PodsByOwner) {
    this.#registry = registry
    this.#store = registry.store
    this.#pods = pods
  }

  keysOf(change: Change): readonly string[] {
    if (change.resource !== NODES) return workloadKeys(this.#store, DAEMON_SETS, change)
    // Ignore node updates that do not affect where DaemonSet pods run, such as heartbeats.
    return isPlaceChanged(change) ? this.#store.list(DAEMON_SETS).map(keyOfObject) : []
  }

  reconcile(key: string): undefined {
    const [namespace = '', name = ''] = key.split('/')
    const set = this.#store.find(DAEMON_SETS, namespace, name)
    if (set === undefined || isTerminating(set)) return
    const byNode = new Map<string, Pod[]>()
    for (const pod of this.#pods.get(set.metadata.uid)) {
      const node = nodeMeant(pod)
      byNode.set(node, [...(byNode.get(node) ?? []), pod])
    }
    const spec = podSpecOf(set)
    const places = new Set<string>()
    for (const node of this.#store.list(NODES)) {
      const pods = byNode.get(node.metadata.name) ?? []
      const isPlace = isWanted(spec, node)
      if (isPlace && untolerated(spec, node, ['NoSchedule', 'NoExecute']).length === 0) {
        places.add(node.metadata.name)
        this.#ensureOne(set, spec, node, pods)
      } else if (!isPlace || untolerated(spec, node, ['NoExecute']).length > 0) {
        // Delete pods that do not match the node or do not tolerate a `NoExecute` taint. A `NoSchedule` taint affects
        // only new pods.
        this.#end(pods)
      }
    }
    this.#writeStatus(set, places)
  }

  #ensureOne(set: Workload, spec: PodSpec, node: Node, pods: readonly Pod[]): void {
    if (pods.length === 0) {
      const labels = { 'pod-template-generation': '1' }
      const pod = podFromTemplate(DAEMON_SETS, set, labels, boundTo(spec, node))
      this.#registry.createAnother(PODS, set.metadata.namespace ?? '', pod)
    }
    this.#end(pods.filter(isFinished))
  }

  #end(pods: readonly Pod[]): void {
    for (const pod of pods) {
      const { namespace = '', name } = pod.metadata
      if (!isTerminating(pod)) deleteObject(this.#store, PODS, namespace, name)
    }
  }

  /**
   * A pod on a node that was tainted later counts only as misscheduled, even if it is Ready. Source: Kubernetes,
   * `updateDaemonSetStatus` in pkg/controller/daemon/daemon_controller.go.
   */
  #writeStatus(set: Workload, places: ReadonlySet<string>): void {
    const all = this.#pods
      .get(set.metadata.uid)
      .filter((pod) => !isTerminating(pod) && this.#store.find(NODES, '', nodeMeant(pod)))
    const pods = all.filter((pod) => places.has(nodeMeant(pod)))
    const desired = places.size
    const scheduled = pods.length
    const ready = pods.filter((pod) => isTrue(pod.status.conditions, 'Ready')).length
    const status: WorkloadStatus = {
      ...{
        currentNumberScheduled: scheduled,
        numberMisscheduled: all.length - scheduled,
        desiredNumberScheduled: desired,
      },
      ...{ numberReady: ready, observedGeneration: set.metadata.generation ?? 0 },
      ...(scheduled === 0 ? {} : { updatedNumberScheduled: scheduled }),
      ...(ready === 0 ? {} : { numberAvailable: ready }),
      ...(ready >= desired ? {} : { numberUnavailable: desired - ready }),
    }
    if (!isDeepStrictEqual(status, set.status)) this.#store.put(DAEMON_SETS, { ...set, status })
  }
}

function podSpecOf({ spec: { template } }: Workload): PodSpec {
  const { tolerations = [] } = template.spec
  const added = TOLERATED.filter(
    ({ key, effect }) => !tolerations.some((one) => one.key === key && one.effect === effect),
  )
  return { ...template.spec, tolerations: [...tolerations, ...added] }
}

/** Adds a node affinity, so that the scheduler can place the pod only on this node. */
function boundTo(spec: PodSpec, { metadata: { name } }: Node): PodSpec {
  const { affinity } = spec
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [name] }]
  const nodeSelectorTerms = (required?.nodeSelectorTerms ?? [{}]).map((term) => ({ ...term, matchFields }))
  const nodeAffinity = {
    ...affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms },
  }
  return { ...spec, affinity: { ...affinity, nodeAffinity } }
}

function nodeMeant({ spec }: Pod): string {
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
  return spec.nodeName ?? required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0] ?? ''
}

function isPlaceChanged({ before, object, deleted }: Change): boolean {
  if (before === null || deleted) return true
  const [old, now] = [before as Node, object as Node]
  return (
    !isDeepStrictEqual(old.metadata.labels, now.metadata.labels) || !isDeepStrictEqual(old.spec.taints, now.spec.taints)
  )
}
