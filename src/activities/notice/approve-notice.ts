import type { NoticeApproval } from '../../api/notices.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { LEAD_SECONDS } from '../../core/model/notice.ts'
import { approvalChange, markedNotice } from '../../core/notices/notice-mark.ts'
import { batchOfNotice, isOfControlPlane, whyControlPlaneNeeds } from '../../core/notices/notice-quorum.ts'
import { currentNotice } from '../../core/notices/notice-state.ts'
import { readEtcdMembers } from '../cluster/etcd-members.ts'
import { podSorter } from '../drain/pods-left.ts'
import { withQuorum } from '../preflight/preflight-batch.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { type Seen, waitFor } from '../run/wait.ts'
import { announcedNode, changeAnnouncedNode } from './announced-node.ts'

/** An agent that was down for longer must not rely on the check of the quorum. */
const QUORUM_VALID_SECONDS = 60

const APPROVED: Seen<NoticeApproval> = { done: { kind: 'approved' } }
const withheld = (why: string): Seen<NoticeApproval> => ({ done: { kind: 'withheld', why } })
const notDrained = (why: string): Seen<NoticeApproval> => ({ done: { kind: 'notDrained', why } })

/** Lets the agent approve the event if the node is still empty, and if the control plane can do without it. */
export const approveNotice = defineStep<'approveNotice'>(
  { does: 'approve a notice in', refusedAs: 'NotAllowed' },
  (job, step) => {
    const { cluster, controlPlane } = step.connections
    const { signal } = step.attempt
    const { id } = job.notice
    const isApproved = (node: NodeRecord | null): boolean => Boolean(node && markedNotice(node, id)?.approvedUntil)
    let why: readonly string[] = []
    return waitFor(step.attempt, { limit: null, look })

    async function look(): Promise<Seen<NoticeApproval>> {
      const node = await announcedNode(step, job)
      if (isApproved(node)) return APPROVED
      const notice = node && currentNotice(node, job.notice)
      if (job.notice.isShared || notice?.isShared) return withheld('the event also affects other machines')
      if (node === null || notice?.phase !== 'due' || Date.now() > job.endsAtMs)
        return withheld(why.join('; ') || 'the event no longer waits for an approval')
      const needsQuorum = (await readEtcdMembers(step, [node])).some(isOfControlPlane)
      if (needsQuorum && controlPlane === null)
        return withheld('noderoll cannot check the quorum; add a section "etcd" to the settings of notices')
      why = needsQuorum ? await whyNeeded(step, node) : []
      if (why.length > 0) return { why }
      const pods = await cluster.podsOn(node.name, signal)
      const { evict, wait, refused } = await podSorter(cluster, job.drain)(pods, node, signal, job.returning)
      if (evict.length + wait.length + refused.length > 0) return notDrained('new pods started after the drain')
      const until = new Date(Date.now() + (needsQuorum ? QUORUM_VALID_SECONDS : LEAD_SECONDS) * 1000).toISOString()
      const changed = await changeAnnouncedNode(step, job, (now) => approvalChange(now, id, until))
      return changed === null || isApproved(changed) ? APPROVED : notDrained('another client uncordoned the node')
    }
  },
)

async function whyNeeded(step: Step, node: NodeRecord): Promise<string[]> {
  const outsiders = await readEtcdMembers(step, await step.connections.cluster.nodes(step.attempt.signal))
  return whyControlPlaneNeeds(node, await withQuorum(step, batchOfNotice(node, outsiders), { members: [], outsiders }))
}
