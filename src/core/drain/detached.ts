import type { NodeChange } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { PodSelector } from '../model/spec.ts'

/** A ReplicaSet selects its pods by this label, but a Service or a disruption budget normally does not. */
const HASH = 'pod-template-hash'
/** This label replaces `HASH`, and keeps its value. */
const DETACHED = 'noderoll.io/detached'
const REPLICA_SET = 'noderoll.io/replica-set'
const READY_BEFORE = 'noderoll.io/ready-before'

/**
 * Argo CD can take a pod without an owner for an object of its application, and delete it because Git does not have it.
 * These annotations prevent that. `backup` keeps the pod's own value, and is empty if the pod had none.
 */
const AGAINST_PRUNING = [
  { key: 'argocd.argoproj.io/sync-options', value: 'Prune=false', backup: 'noderoll.io/sync-options' },
  { key: 'argocd.argoproj.io/compare-options', value: 'IgnoreExtraneous', backup: 'noderoll.io/compare-options' },
] as const

export const DETACHED_PODS: PodSelector = {
  namespace: null,
  matchLabels: {},
  matchExpressions: [{ key: DETACHED, operator: 'Exists', values: [] }],
}

export type PodChange = Pick<NodeChange, 'labels' | 'annotations'>

/** True from `detachChange` until `reattachChange`. A new pod that only has a copy of the marks has another hash. */
export function hasMoveMarks({ labels, annotations }: PodRecord): boolean {
  return DETACHED in labels && REPLICA_SET in annotations && (!(HASH in labels) || labels[HASH] === labels[DETACHED])
}

/** True if noderoll has taken the pod from its ReplicaSet, which has not adopted it again. The pod keeps serving. */
export function isDetached(pod: PodRecord): boolean {
  return hasMoveMarks(pod) && (!(HASH in pod.labels) || pod.controller === null)
}

/** Returns the name of the pod's ReplicaSet, or null if the pod does not come from a Deployment. */
export function replicaSetOf(pod: PodRecord): string | null {
  const { controller, labels, annotations } = pod
  if (isDetached(pod)) return annotations[REPLICA_SET] ?? null
  return controller?.kind === 'ReplicaSet' && HASH in labels ? controller.name : null
}

/** Returns how many Ready pods the Deployment had when noderoll detached this pod. */
export function readyBefore({ annotations }: PodRecord): number {
  return Number(annotations[READY_BEFORE]) || 1
}

/** True for a detached pod that stands in for any pod of its Deployment (surge.ts). */
export function isInSurge(pod: PodRecord): boolean {
  return isDetached(pod) && pod.annotations[READY_BEFORE] === 'surge'
}

/** The same patch stores all data for the undo, so a crash cannot leave a pod that noderoll does not recognize. */
export function detachChange(pod: PodRecord, readyPods: number | 'surge'): PodChange {
  const protection = AGAINST_PRUNING.flatMap(({ key, value, backup }) => [
    [key, value],
    [backup, pod.annotations[backup] ?? pod.annotations[key] ?? ''],
  ])
  return {
    labels: { [HASH]: null, [DETACHED]: pod.labels[HASH] ?? '' },
    annotations: {
      [REPLICA_SET]: replicaSetOf(pod),
      [READY_BEFORE]: String(readyPods),
      ...Object.fromEntries(protection),
    },
  }
}

/** Lets the ReplicaSet adopt the pod during a drain. The marks stay, or the pod would look bare until the adoption. */
export function handBackChange({ labels }: PodRecord): PodChange {
  return { labels: { [HASH]: labels[DETACHED] ?? '' }, annotations: {} }
}

/** The ReplicaSet then adopts the pod and deletes one surplus pod. It prefers a pod that is not Ready. */
export function reattachChange({ labels, annotations }: PodRecord): PodChange {
  const restored = AGAINST_PRUNING.filter(({ backup }) => backup in annotations).flatMap(({ key, backup }) => [
    [key, annotations[backup] || null],
    [backup, null],
  ])
  return {
    labels: { [HASH]: labels[DETACHED] ?? '', [DETACHED]: null },
    annotations: { [REPLICA_SET]: null, [READY_BEFORE]: null, ...Object.fromEntries(restored) },
  }
}
