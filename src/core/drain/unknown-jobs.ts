import { type Finding, refusal } from '../findings/finding.ts'
import type { PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { isFinished } from '../workloads/workload.ts'
import { selectsPod } from './filters.ts'
import { nameToAccept } from './loss-names.ts'

/** After a typo, the drain would end the job. But the named Job may just be over, so only another job on the nodes counts. */
export function unknownJobs(
  { waitCompleted }: DrainPolicy,
  leaving: readonly PodRecord[],
  all: readonly PodRecord[],
): Finding[] {
  const isAwaited = (pod: PodRecord): boolean => waitCompleted.some((one) => selectsPod(one, pod))
  const other = leaving.find((pod) => pod.controller?.kind === 'Job' && !isFinished(pod) && !isAwaited(pod))
  return waitCompleted.flatMap((selector) => {
    const name = selector.run ?? selector.matchLabels['job-name']
    if (other === undefined || name === undefined || all.some((pod) => selectsPod(selector, pod))) return []
    const why = `drain.waitCompleted names the Job ${name}, which has no pod, and the drain would end the Job ${nameToAccept(other)}`
    return refusal('unknownWorkload', 'drain.waitCompleted', why, 'correct that name, or remove it')
  })
}
