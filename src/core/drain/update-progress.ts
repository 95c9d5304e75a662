import type { PodRecord } from '../model/pods.ts'
import { isServing } from '../workloads/pod-health.ts'
import { isFinished, templateOf } from '../workloads/workload.ts'

/** The pods of a workload when a drain first saw it, and those that it had to evict. */
export interface FirstPods {
  readonly pods: readonly PodRecord[]
  readonly due: readonly PodRecord[]
}

/**
 * Pods do not tell which template is newer, and the drained node can have either. So a gain of any template counts.
 * A pod that gets Ready on that node is no gain: the update may still fail on all other nodes.
 */
export function hasUpdateAdvanced(first: FirstPods, now: readonly PodRecord[]): boolean {
  const templates = templatesOf([...first.pods, ...now])
  const isUpdating = templates.size > 1
  const had = first.pods.filter((pod) => isWorking(pod) || first.due.some(({ uid }) => uid === pod.uid))
  const has = now.filter(isWorking)
  return isUpdating && [...templates].some((template) => countWith(template, has) > countWith(template, had))
}

export function templatesOf(pods: readonly PodRecord[]): Set<string> {
  return new Set(pods.filter((pod) => !isFinished(pod)).map(templateOf))
}

function isWorking(pod: PodRecord): boolean {
  return isServing(pod) && !pod.crash
}

function countWith(template: string, pods: readonly PodRecord[]): number {
  return pods.filter((pod) => templateOf(pod) === template).length
}
