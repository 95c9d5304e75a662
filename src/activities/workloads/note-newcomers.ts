import type { ClusterRecord } from '../../core/model/record.ts'
import { withNewcomers } from '../../core/workloads/baseline.ts'
import type { Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

/** A workload can arrive after the choice of its node. The drain would remove the only evidence that it has run. */
export async function noteNewcomers(step: Step, nodeName: string): Promise<ClusterRecord | null> {
  const pods = (await step.connections.cluster.allPods('recent', step.attempt.signal)).on(nodeName)
  if (pods.length === 0) return null
  return updateRecord(step, (record) =>
    record.baselines ? { ...record, baselines: record.baselines.map((one) => withNewcomers(one, pods)) } : record,
  )
}
