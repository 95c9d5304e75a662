import { type Finding, warning } from '../findings/finding.js'
import { withSummary } from '../findings/summaries.js'
import { type PodRecord, podName } from '../model/pods.js'
import { withoutKind, workloadOf } from '../workloads/workload.js'
import { GRANT_ROLE } from './start-first.js'

const CAUSES = {
  noRole: { why: 'noderoll may not patch pods', fix: GRANT_ROLE },
  refused: {
    why: 'an admission policy or a quota refuses to stop the old pod',
    fix: 'Let it allow activeDeadlineSeconds on this pod',
  },
  nodeNotReady: { why: 'the node is not Ready', fix: 'Repair the node' },
  oldKubelet: { why: 'the kubelet is older than 1.24', fix: 'Upgrade the kubelet' },
  otherGracePeriod: { why: 'the drain changes the grace period', fix: 'Remove drain.gracePeriod' },
  sharedBudget: { why: 'a PDB also covers other pods', fix: 'Take this pod out of that PDB' },
  olderWorker: { why: 'an older worker of noderoll may run the drain', fix: 'Upgrade all workers' },
} as const

/** Why noderoll cannot end a writer before its successor starts. */
export interface Overlap {
  readonly cause: keyof typeof CAUSES
  readonly detail?: string
}

/** The plan and the drain say the same sentence, so a rollout shows it once. */
export function twoWriters(pod: PodRecord, { cause, detail }: Overlap): Finding {
  const [id, { why, fix }] = [workloadOf(pod) ?? podName(pod), CAUSES[cause]]
  const reason = `two pods of ${id} can write to its ${pod.writesTo} at once, because ${why}${detail ? ` (${detail})` : ''}`
  const finding = warning('twoWriters', id, reason, `${fix}, or scale a database to 0 first`)
  return withSummary(finding, `two pods can write to one volume at once, because ${why}`, [withoutKind(id)])
}
