import type { VerifyJob } from '../../api/verify-activities.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { LabelSelector } from '../../core/model/pods.ts'
import { SIZE_LABEL_SUFFIX, sizeLabelsFor, whyLabelsStay } from '../../core/offer/size-labels.ts'
import type { Step } from '../run/define-step.ts'

const READ_LOG: Remedy = { kind: 'repair', text: 'find the cause with journalctl -u kubelet on the node, and fix it' }
const STATE_FILES: Remedy = {
  kind: 'repair',
  text: 'if the kubelet has a static CPU or memory manager, delete cpu_manager_state and memory_manager_state in /var/lib/kubelet',
}

/** Returns the advice for a kubelet that has not come back from a resize. */
export function kubeletAdvice(job: VerifyJob, machine: Machine | null, node: NodeRecord | null): Remedy[] {
  if (node === null || machine?.power !== 'running' || resizedFrom(job, machine) === null) return []
  if (node.ready !== 'ready') return [READ_LOG, STATE_FILES]
  const text = `check that ${machine.name} is really the machine of this node, which is still Ready`
  return node.bootId === job.baseline.bootId ? [{ kind: 'repair', text }, READ_LOG, STATE_FILES] : []
}

/** Returns the labels that the uncordon must correct, or a warning if that is not safe. */
export async function checkSizeLabels(
  { connections: { cluster }, attempt }: Step,
  job: VerifyJob,
  machine: Machine | null,
  node: NodeRecord,
): Promise<{ readonly labels?: NodeRecord['labels']; readonly warning?: string }> {
  const old = machine && resizedFrom(job, machine)
  if (machine === null || old === null) return {}
  const labels = sizeLabelsFor(node, machine.offering)
  if (Object.keys(labels).length === 0) return {}
  const pods = await cluster.allPods('recent', attempt.signal)
  const warning = whyLabelsStay(
    node,
    labels,
    old,
    pods.where(({ nodeTerms }) => nodeTerms.some(namesSize)),
  )
  return warning === null ? { labels } : { warning }
}

/** Null for a new node, and for a machine that has kept its offering. */
function resizedFrom({ baseline, node, peers }: VerifyJob, { offering }: Machine): string | null {
  const old = [baseline.before?.offering, node.was.offering].find((one) => one !== undefined && one !== offering)
  return peers === undefined ? (old ?? null) : null
}

function namesSize({ matchLabels, matchExpressions }: LabelSelector): boolean {
  return [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)].some((key) =>
    key.endsWith(SIZE_LABEL_SUFFIX),
  )
}
