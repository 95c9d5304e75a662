import type { Permission } from '../core/access/permissions.ts'
import type { Permit } from '../core/drain/permit.ts'
import type { ExternalService } from '../core/drain/routes.ts'
import type { Delay } from '../core/drain/standing.ts'
import type { AttachmentRecord, DeletedClaim, VolumeRecord } from '../core/drain/volumes.ts'
import type { Denial } from '../core/forecast/impact-facts.ts'
import type { Health } from '../core/model/etcd.ts'
import type { NodeChange, NodeRecord } from '../core/model/node.ts'
import type { BudgetRecord, PodRecord } from '../core/model/pods.ts'
import type { ServiceNames } from '../core/safety/service-names.ts'
import type { Deadline } from './deadline.ts'
import type { PodMoves } from './pod-moves.ts'
import type { TestPods } from './test-pods.ts'
import type { Kept, Watching } from './watching.ts'
import type { Workloads } from './workloads.ts'

export type EvictionAnswer =
  | { readonly kind: 'accepted' }
  /** The pod no longer exists. A newer pod may have the same name. */
  | { readonly kind: 'gone' }
  /** A PodDisruptionBudget blocks the eviction. Example of `why`: "budget shop/web (needs 2 healthy, has 2)". */
  | { readonly kind: 'blocked'; readonly budget: string; readonly why: string }
  /** More than one PodDisruptionBudget selects the pod. The eviction API always refuses to evict such a pod. */
  | { readonly kind: 'manyBudgets'; readonly why: string }
  /** The caller must retry later: a budget has an outdated status, or an admission webhook delays the eviction. */
  | (Delay & { readonly afterSeconds: number })
  /** The API server is overloaded. The caller must slow down all its evictions, not only this one. */
  | { readonly kind: 'slowDown'; readonly afterSeconds: number; readonly why: string }

export type DeletionAnswer = 'accepted' | 'gone'

/** A static pod of the control plane, such as the API server or etcd. */
export interface ControlPlanePod {
  readonly name: string
  readonly node: string
  /** One of `etcd`, `kube-apiserver`, `kube-controller-manager` and `kube-scheduler`. */
  readonly component: string
  readonly annotations: Readonly<Record<string, string>>
  /** The commands and arguments of all containers in the pod. */
  readonly command: readonly string[]
}

export interface Readyz {
  readonly status: number
  readonly text: string
}

/** Maximum age of the nodes that `recentNodes` returns, in seconds. */
export const RECENT_SECONDS = 60

export interface JobRetries {
  /** How many more pods of the Job may fail. Without the permission to read it, none may. */
  readonly retries: number
  /** One entry for each of its running pods. */
  readonly nodesOfPods: readonly string[]
}

/** Sends requests to one Kubernetes cluster. Every error is a `PortError`, for example of kind `notFound`. */
export interface Cluster extends Workloads, PodMoves {
  readonly testPods: TestPods
  /** UID of the namespace `kube-system`, which identifies the cluster (CKS-00). */
  identity(signal: Deadline): Promise<string>
  /** Asks whether noderoll has a permission. Null if the cluster refuses this question. */
  isAllowed(permission: Permission, signal: Deadline): Promise<boolean | null>
  /** Reads all nodes from the API server, without a cache. */
  nodes(signal: Deadline): Promise<NodeRecord[]>
  /**
   * Returns all nodes from a cache. The data is at most `RECENT_SECONDS` old, and a later call never returns older
   * data. Use `nodes` instead to check the etcd quorum, and for the last check before a machine changes.
   */
  recentNodes(signal: Deadline): Promise<NodeRecord[]>
  /** Like `recentNodes`, but the result includes each change of any node up to this version of one node. */
  nodesSince(resourceVersion: string, signal: Deadline): Promise<NodeRecord[]>
  /** Calls `onChange` when the result of `recentNodes` may have changed. The first call can come immediately. */
  watchRecentNodes(onChange: () => void): Watching
  node(name: string, signal: Deadline): Promise<NodeRecord | null>
  /**
   * Patches the node and returns the result. Throws a `PortError` of kind `conflict` if the node no longer has this
   * `resourceVersion`.
   */
  patchNode(name: string, resourceVersion: string, change: NodeChange, signal: Deadline): Promise<NodeRecord>
  /** Calls `onChange` when the watch starts, and after each change of the node. */
  watchNode(name: string, onChange: () => void): Watching
  /** Returns the `renewTime` of the node's Lease, which its kubelet changes every 10 s. Null if there is none. */
  leaseRenewal(nodeName: string, signal: Deadline): Promise<string | null>

  podsOn(nodeName: string, signal: Deadline): Promise<PodRecord[]>
  /**
   * Watches the pods of a node. With `beginsWithCache`, the first list arrives sooner, but pods that were assigned to
   * the node some milliseconds ago can be missing. The watch adds them later and calls `onChange`.
   */
  keepPodsOn(nodeName: string, onChange: () => void, beginsWithCache?: boolean): Kept<PodRecord>
  /** Checks whether a DaemonSet exists. A pod can refer to a DaemonSet that has been deleted. */
  daemonSetExists(namespace: string, name: string, signal: Deadline): Promise<boolean>
  retriesOfJob(namespace: string, name: string, signal: Deadline): Promise<JobRetries>
  /** By `namespace/name`, each Job and CronJob, with the CronJob that owns it. Null without the permission. */
  jobOwners(signal: Deadline): Promise<ReadonlyMap<string, string | null> | null>
  /** Evicts the pod with this UID. If `graceSeconds` is null, the pod's own grace period applies. */
  evict(pod: Permit, graceSeconds: number | null, signal: Deadline): Promise<EvictionAnswer>
  /** A dry run of `evict`. It takes nothing from a disruption budget. */
  tryEviction(pod: PodRecord, signal: Deadline): Promise<EvictionAnswer>
  /** A dry run of the pod that its ReplicaSet or StatefulSet would create after an eviction. */
  trySuccessor(pod: PodRecord, signal: Deadline): Promise<Denial | 'admitted' | 'unknown'>
  /** A dry run of the next pod of its controller. Returns `pod` with the needs of that one, or null if it is not admitted. */
  admittedPod(pod: PodRecord, signal: Deadline): Promise<PodRecord | null>
  /** Deletes this pod, even if a PodDisruptionBudget protects it. `tryOnly` means a dry run. */
  deletePod(
    ...call: [pod: Permit, tryOnly: false, Deadline] | [pod: PodRecord, tryOnly: true, Deadline]
  ): Promise<DeletionAnswer>
  /** Returns the PodDisruptionBudgets of a namespace, or of all namespaces if `namespace` is null. */
  budgets(namespace: string | null, signal: Deadline): Promise<BudgetRecord[]>
  /** Returns the Services of the types `LoadBalancer` and `NodePort`. */
  externalServices(namespace: string | null, signal: Deadline): Promise<ExternalService[]>
  serviceNames(signal: Deadline): Promise<ServiceNames[]>

  keepVolumeAttachments(onChange: () => void): Kept<AttachmentRecord>
  volumes(signal: Deadline): Promise<VolumeRecord[]>
  /** Returns those of the claims that are being deleted. */
  deletedClaims(claims: readonly Pick<DeletedClaim, 'namespace' | 'name'>[], signal: Deadline): Promise<DeletedClaim[]>
  volumeOfClaim(namespace: string, name: string, signal: Deadline): Promise<string | null>

  /**
   * Returns the static pods in `kube-system` on control-plane and etcd nodes. Returns [] if there are none.
   * `recent` allows an answer that is `RECENT_SECONDS` old.
   */
  controlPlanePods(signal: Deadline, age?: 'recent'): Promise<ControlPlanePod[]>
  /** Checks `/readyz/etcd` on one API server (CKS-13). This does not show whether every etcd member is healthy. */
  etcdReady(signal: Deadline): Promise<Health>
  /** Reads `/readyz?verbose` of one API server, with the credentials of the kubeconfig. */
  readyzAt(url: string, signal: Deadline): Promise<Readyz>
  /** Returns the proxy through which the worker reaches this address in the cluster, or null. */
  proxyTo(url: string): string | null
  /** Returns the version of one API server, such as `v1.31.2`. Null if the cluster hides it. */
  serverVersion(signal: Deadline): Promise<string | null>
  /** How far the clock of the API server is ahead of this computer's. */
  secondsAhead(signal: Deadline): Promise<number>
  /** Records an Event on the Node. Never throws, because a lost Event must not stop a rollout. */
  nodeEvent(
    node: Pick<NodeRecord, 'name' | 'uid'>,
    type: 'Normal' | 'Warning',
    reason: string,
    message: string,
  ): Promise<void>
}
