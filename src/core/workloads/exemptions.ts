// The workloads that may fail. The check of a node and that of the workloads both ask here, so one way out is enough.

import { selectsPod } from '../drain/filters.ts'
import { podName } from '../model/pods.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { isDaemonSet, partsOf } from './workload.ts'

export interface Exemptions extends Pick<WorkloadPolicy, 'skip' | 'mayLose'> {
  readonly accepted?: readonly WorkloadId[]
}

export function isExempt(
  id: WorkloadId | null,
  pod: { readonly namespace: string; readonly labels: Readonly<Record<string, string>> },
  { skip, mayLose = [], accepted = [] }: Exemptions,
): boolean {
  const mayBeLost = id !== null && isDaemonSet(id) && mayLose.includes(podName(partsOf(id)))
  const isAccepted = id !== null && accepted.includes(id)
  return mayBeLost || isAccepted || skip.some((selector) => selectsPod(selector, pod))
}

/** To skip all of kube-system must not return a node without its network plugin to service. */
export function forCriticalPods(exemptions: Exemptions): Exemptions {
  return { ...exemptions, skip: exemptions.skip.filter(({ matchLabels }) => Object.keys(matchLabels).length > 0) }
}
