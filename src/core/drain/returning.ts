import type { AttemptMark } from '../model/marks.ts'
import { type PodRecord, podName, tolerates } from '../model/pods.ts'

export function ownerOf({ namespace, controller }: PodRecord): string | null {
  return controller === null ? null : `${controller.kind} ${namespace}/${controller.name}`
}

export function toleratesCordon(pod: PodRecord): boolean {
  return tolerates(pod, 'node.kubernetes.io/unschedulable:NoSchedule')
}

/** True if the pod's controller keeps putting pods on the cordoned node, so that another eviction would not help. */
export function hasReturned(pod: PodRecord, returning: Returning): boolean {
  return returning?.[ownerOf(pod) ?? '']?.includes(pod.uid) === false
}

export function withLastEvictions(earlier: Returning, pods: readonly PodRecord[]): Returning {
  const returning: Record<string, readonly string[]> = {}
  for (const pod of pods) {
    const owner = ownerOf(pod)
    if (owner !== null) returning[owner] = [...(returning[owner] ?? []), pod.uid]
  }
  return { ...returning, ...earlier }
}

export function sayReturning(owner: string, node: string): string {
  return (
    `${owner} put pods on ${node} despite the cordon. noderoll stopped evicting its new pods, so they can be down during the change. ` +
    'Remove their nodeName or their toleration of node.kubernetes.io/unschedulable, or list them in drain.skip (risk: they are down with their node)'
  )
}

export function sayProtectedReturn(budget: Pick<PodRecord, 'namespace' | 'name'>): string {
  return (
    `evicted pods have returned to the cordoned node, and budget ${podName(budget)} does not allow their disruption. ` +
    'Remove their toleration of node.kubernetes.io/unschedulable, or list them in drain.skip (risk: they stop despite that budget, and data can be lost)'
  )
}

/** Controllers that put pods on the node despite the cordon, each with the UIDs of the last pods to evict. */
export type Returning = Readonly<Record<string, readonly string[]>> | undefined

export interface MarkAfterDrain extends AttemptMark {
  readonly returning?: Returning
}

export function returningOf(attempt: MarkAfterDrain | null | undefined): Returning {
  return attempt?.returning
}
