import type { VerifyJob } from '../../api/verify-activities.ts'
import { acceptedWorkloads } from '../../core/model/change.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { type Fault, isCritical, workloadOfFault } from '../../core/offer/faults.ts'
import { forCriticalPods, isExempt } from '../../core/workloads/exemptions.ts'
import { partsOf, workloadOf, workloadPolicy } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'
import { readOwnChanges } from '../workloads/read-outages.ts'
import type { WorkloadReader } from '../workloads/workload-reader.ts'

/** Leaves out the faults of workloads that may fail. `pods` are those of the node. */
export async function withoutExempt(
  step: Step,
  reader: WorkloadReader,
  job: VerifyJob,
  faults: readonly Fault[],
  pods: readonly PodRecord[],
): Promise<readonly Fault[]> {
  if (!faults.some(workloadOfFault)) return faults
  const exemptions = { ...workloadPolicy(job), accepted: acceptedWorkloads((await readOwnChanges(step)).changes) }
  const counted = faults.map(async (fault): Promise<Fault[]> => {
    const id = workloadOfFault(fault)
    if (id === null) return [fault]
    const pod = pods.find((one) => workloadOf(one) === id) ?? {
      namespace: partsOf(id).namespace,
      labels: (await reader.workload(id))?.selector.matchLabels ?? {},
    }
    return isExempt(id, pod, isCritical(fault) ? forCriticalPods(exemptions) : exemptions) ? [] : [fault]
  })
  return (await Promise.all(counted)).flat()
}
