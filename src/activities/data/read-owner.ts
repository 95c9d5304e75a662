import { servedWorkload } from '../../core/drain/left-down.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { isOfOperator, type Workload } from '../../core/workloads/workload.ts'
import type { Cluster } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'

export async function readOwner(cluster: Cluster, pod: PodRecord, signal: Deadline): Promise<Workload | undefined> {
  const id = servedWorkload(pod)
  const workload = id === null || isOfOperator(id) ? undefined : await cluster.workload(id, signal)
  return typeof workload === 'object' ? workload : undefined
}
