import type { NoticeJob } from '../../api/notices.ts'
import { labelsEtcdMembers } from '../../core/cluster/quorum.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isOfControlPlane } from '../../core/notices/notice-quorum.ts'
import { needsVerification, whyNotFitAgain } from '../../core/notices/notice-return.ts'
import { whyControlPlaneNotBack } from '../../core/safety/verify.ts'
import { readEtcdMembers } from '../cluster/etcd-members.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { timeLimit, waitFor } from '../run/wait.ts'
import { announcedNode } from './announced-node.ts'

/** Makes the checks of a rollout, except those of the machine and of the boot id. */
export const verifyAnnouncedNode = defineStep<'verifyAnnouncedNode'>(
  { does: 'verify an announced node of', refusedAs: 'VerifyFailed' },
  async (job, step) => {
    const { verifySeconds, settleSeconds } = job.limits
    let healthySince: number | null = null
    await waitFor<true>(step.attempt, {
      slowestSeconds: 2,
      watch: (wake) => [step.connections.cluster.watchNode(job.nodeName, wake)],
      limit: timeLimit(verifySeconds, 'verify.timeout', 'VerifyFailed', `${job.nodeName} did not pass all checks`),
      look: async () => {
        const before = healthySince
        healthySince = null
        const node = await announcedNode(step, job)
        if (node === null || !needsVerification(node, job.notice.id)) return { done: true }
        const why = await check(step, job, node)
        if (why.length > 0) return { why }
        healthySince = before ?? performance.now()
        const againMs = healthySince + settleSeconds * 1000 - performance.now()
        if (againMs <= 0) return { done: true }
        return { why: [`the node must stay healthy for ${settleSeconds} s (verify.settle)`], againMs }
      },
    })
  },
)

async function check(step: Step, { limits }: NoticeJob, node: NodeRecord): Promise<string[]> {
  const { cluster, controlPlane } = step.connections
  const { signal } = step.attempt
  const why = whyNotFitAgain(node, limits.startupTaints)
  if (why.length > 0) return why
  if (limits.waitsForCriticalPods)
    why.push(...whyNotFitAgain(node, limits.startupTaints, await cluster.podsOn(node.name, signal)))
  if (controlPlane === null || !(await readEtcdMembers(step, [node])).some(isOfControlPlane)) return why
  const view = await controlPlane.members(signal)
  const runsEtcd =
    node.etcdRole ||
    (view.kind === 'unknown' ? !labelsEtcdMembers(node) : view.members.some(({ name }) => name === node.name))
  const apiServer = node.controlPlane ? await controlPlane.apiServer(node.name, signal) : null
  return [...why, ...whyControlPlaneNotBack(node.name, { etcd: runsEtcd ? view : null, apiServer })]
}
