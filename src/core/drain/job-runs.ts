// How the pods that run to an end have fared, and which other pods a kubelet has ended.

import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { matchesPattern } from '../text/pattern.ts'
import { workloadOf } from '../workloads/workload.ts'
import { nameToAccept } from './loss-names.ts'

/** A CronJob names each Job after its minute. */
const MINUTE_OF_RUN = /-\d{8}$/

export interface JobRun {
  /** `namespace/name` */
  readonly job: string
  readonly node: string
  readonly hasSucceeded: boolean
  /** Set for a pod that should have kept running. A kubelet ends such a pod, for example, if its disk is full. */
  readonly workload?: WorkloadId
}

/** Returns the name of its CronJob, or else of its owner or of the pod. */
export function jobNameOf(pod: PodRecord): string {
  return pod.controller?.kind === 'Job' ? withoutMinute(nameToAccept(pod)) : nameToAccept(pod)
}

export function withoutMinute(job: string): string {
  return job.replace(MINUTE_OF_RUN, '')
}

/** Returns null for any other pod, and for a run that has shown nothing about its node. */
export function runOf(pod: PodRecord): JobRun | null {
  const { runsToEnd, nodeName: node, phase, hasFailed, hasStarted, crash } = pod
  if (node === null) return null
  const workload = workloadOf(pod)
  const isEndedByKubelet = workload !== null && phase === 'Failed' && !pod.terminating
  if (!runsToEnd) return isEndedByKubelet ? { job: jobNameOf(pod), node, hasSucceeded: false, workload } : null
  if (phase === 'Succeeded') return { job: jobNameOf(pod), node, hasSucceeded: true }
  // Beside a sidecar, a container that has done its work also counts as a crash.
  const fails = phase === 'Failed' || (hasFailed && (!hasStarted || Boolean(crash?.exitCode)))
  return fails && !pod.isEvicted && !pod.terminating ? { job: jobNameOf(pod), node, hasSucceeded: false } : null
}

export function isNamedIn(patterns: readonly string[] | undefined, name: string): boolean {
  return patterns?.some((pattern) => matchesPattern(pattern, name)) === true
}
