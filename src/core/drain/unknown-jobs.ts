import { type Finding, refusal } from '../findings/finding.ts'
import type { PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { isFinished } from '../workloads/workload.ts'
import { selectsPod } from './filters.ts'

const JOB = 'job-name'

/** After a typo, the drain would end the job. But the named Job may just be over, so only another job on the nodes counts. */
export function unknownJobs(
  { waitCompleted }: DrainPolicy,
  leaving: readonly PodRecord[],
  all: readonly PodRecord[],
): Finding[] {
  const isAwaited = (pod: PodRecord): boolean => waitCompleted.some((one) => selectsPod(one, pod))
  const other = leaving.find((pod) => JOB in pod.labels && !isFinished(pod) && !isAwaited(pod))
  return waitCompleted.flatMap((selector) => {
    const name = selector.matchLabels[JOB]
    if (other === undefined || name === undefined || all.some((pod) => selectsPod(selector, pod))) return []
    const why = `drain.waitCompleted names the Job ${name}, which has no pod, and the drain would end the Job ${other.namespace}/${other.labels[JOB]}`
    return refusal('unknownWorkload', 'drain.waitCompleted', why, 'correct that name, or remove it')
  })
}
