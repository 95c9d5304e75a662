import type { NoticeJob } from '../../api/notices.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'
import type { NodeEvent } from '../run/node-events.ts'

/** Returns null if the Node of the notice is deleted, even if a new Node has its name. */
export async function announcedNode({ connections, attempt }: Step, job: NoticeJob): Promise<NodeRecord | null> {
  const node = await connections.cluster.node(job.nodeName, attempt.signal)
  return node?.uid === job.nodeUid ? node : null
}

/** Like `announcedNode`, but first writes the change that `decide` returns. */
export async function changeAnnouncedNode(
  step: Step,
  { nodeName, nodeUid }: NoticeJob,
  decide: (node: NodeRecord) => NodeChange | null,
): Promise<NodeRecord | null> {
  const changed = await changeNode(step, nodeName, (now) => ({ change: now.uid === nodeUid ? decide(now) : null }))
  return changed?.node.uid === nodeUid ? changed.node : null
}

/** Creates a Kubernetes Event. Never throws, so a step with little time need not wait for it. */
export function tellOfNotice({ connections }: Step, job: NoticeJob, { type, reason, text }: NodeEvent): Promise<void> {
  const message = `${text} (${job.notice.type} ${job.notice.id})`
  return connections.cluster.nodeEvent({ name: job.nodeName, uid: job.nodeUid }, type, reason, message)
}
