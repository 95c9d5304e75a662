import type { PodRecord } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import type { Running } from '../../core/offer/offer-of-node.ts'
import { byWorkload, isDaemonSet, workloadPolicy } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { READS_AT_ONCE, type WorkloadReader } from '../workloads/workload-reader.ts'

/** Reads what runs on a node. Nodes that share a reader read each DaemonSet only once. */
export async function readRunning(
  reader: WorkloadReader,
  spec: Pick<RolloutSpec, 'workloads'>,
  nodeName: string | null,
  known?: readonly PodRecord[],
): Promise<Running> {
  const pods = known ?? (nodeName === null ? [] : await reader.podsOn(nodeName))
  const found = await inParallel([...byWorkload(pods).keys()].filter(isDaemonSet), READS_AT_ONCE, async (id) => {
    const workload = await reader.workload(id)
    return workload === null ? [] : [[id, workload] as const]
  })
  return { atMs: reader.nowMs, pods, daemonSets: new Map(found.flat()), policy: workloadPolicy(spec) }
}
