import { isMarked } from '../model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeRecord } from '../model/node.ts'
import { type LabelSelector, type PodRecord, selectsLabels } from '../model/pods.ts'
import { belongsToNode } from '../workloads/room.ts'

/** A load balancer uses a new pod only after some health checks of its node. */
export const DISCOVERY_SECONDS = 10

/** A Service that gets requests from outside through the nodes. */
export interface ExternalService {
  readonly namespace: string
  readonly name: string
  readonly selector: LabelSelector | null
  /** True for `externalTrafficPolicy: Local`: a node passes requests only to its own pods. */
  readonly isLocal: boolean
  /** False if Kubernetes knows of no load balancer, as for the type `NodePort`. */
  readonly hasBalancer: boolean
}

/** A pod that load balancers reach only through its own node. */
export interface Route {
  readonly pod: PodRecord
  /** The pods of its Service that they can reach without this node. They may not have found `new` ones yet. */
  readonly others: 'none' | 'new' | 'serving'
}

/** A terminating pod counts: kube-proxy uses it for as long as it is Ready, if its node has no other. */
export function servesFor({ namespace, selector }: ExternalService, pod: PodRecord): boolean {
  return pod.ready && pod.namespace === namespace && selector !== null && selectsLabels(selector, pod.labels)
}

/** Returns the other nodes that load balancers use, except those that noderoll may remove at any moment. */
export function otherBalancedNodes(nodes: readonly NodeRecord[], name: string): Set<string> {
  const used = nodes.filter(
    (one) => one.name !== name && one.ready === 'ready' && !isExcluded(one) && !isInProgress(one),
  )
  return new Set(used.map((one) => one.name))
}

/** Each node in progress has followed one that has just returned. True if the load balancers have no node beside those. */
export function mayHaveOnlyNewTargets(nodes: readonly NodeRecord[], name: string): boolean {
  const isTarget = nodes.some((one) => one.name === name && !isExcluded(one))
  const others = otherBalancedNodes(nodes, name).size
  return isTarget && others > 0 && others <= nodes.filter(isInProgress).length
}

function isInProgress({ marks, noticeMark }: NodeRecord): boolean {
  return isMarked(marks) || noticeMark !== undefined
}

/** The last node may have returned right before this drain, and its DaemonSet pod was Ready even earlier. */
export function othersAmong(
  pods: readonly PodRecord[],
  otherNodes: ReadonlySet<string>,
  drainSeconds = Infinity,
  discoverySeconds = DISCOVERY_SECONDS,
): Route['others'] {
  const others = pods.filter(
    ({ ready, terminating, nodeName }) => ready && !terminating && otherNodes.has(nodeName ?? ''),
  )
  if (others.length === 0) return 'none'
  if (others.length === 1 && others.every(belongsToNode) && drainSeconds < discoverySeconds) return 'new'
  // The clock of a kubelet can be ahead.
  const isNew = ({ readySeconds }: PodRecord): boolean => Math.abs(readySeconds ?? Infinity) < discoverySeconds
  return others.every(isNew) ? 'new' : 'serving'
}

export function isExcluded({ labels }: { readonly labels: object }): boolean {
  return EXCLUDE_FROM_LOAD_BALANCERS in labels
}
