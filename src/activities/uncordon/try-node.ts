import { failure } from '../../api/failures.ts'
import { machineOfNode } from '../../core/cluster/drain-roles.ts'
import { withCordon } from '../../core/marks/before-drain.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { waysPastPods } from '../../core/remedies/of-uncordon.ts'
import { sayReasons } from '../../core/text/lists.ts'
import { expectedPods, outlookOf, unprovenPods } from '../../core/uncordon/arrivals.ts'
import { isAtLeast, isServing, timingOf } from '../../core/workloads/pod-health.ts'
import { byWorkload, isDaemonSet, sayUnready, workloadPolicy } from '../../core/workloads/workload.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import { defineStep } from '../run/define-step.ts'
import { timeLimit, waitFor } from '../run/wait.ts'
import { checkOffer } from '../verify/check-offer.ts'
import { kubeletReport } from '../verify/kubelet-report.ts'
import { changeFreeNode } from './change-free-node.ts'

const MOST_WORKLOADS = 10
/** A kubelet renews its Lease this often. */
const RENEWAL_SECONDS = 10

export const tryNode = defineStep<'tryNode'>({ does: 'uncordon', refusedAs: 'VerifyFailed' }, async (job, step) => {
  const [{ cluster }, { attempt }, { before, drain, verified }] = [step.connections, step, job]
  const [{ name }, { signal }, policy, volumes] = [verified, attempt, workloadPolicy(job), volumeReader(step)]
  const [timing, report] = [timingOf(policy), kubeletReport(step, new Set())]
  const { mayLose = [] } = job.limits
  const isVerified = (node: NodeRecord): boolean => node.ready === 'ready' && node.bootId === verified.bootId
  let opened: { readonly atMs: number; readonly uids: readonly string[] } | undefined

  /** Only its events tell a disk that does not mount from a slow start. */
  const withStartFault = async (pod: PodRecord): Promise<PodRecord> => {
    const isStuck = pod.nodeName !== null && !pod.hasStarted && (pod.ageSeconds ?? 0) > timing.proofSeconds
    const why = isStuck ? await unlessForbidden(cluster.startFaultOf(pod, signal), () => null) : null
    return why ? { ...pod, hasFailed: true, whyNotReady: why } : pod
  }
  const say = (pod: PodRecord): string =>
    isAtLeast('steady', pod, timing) ? `pod ${podName(pod)} must stay Ready for a while` : sayUnready(pod)

  return waitFor<readonly WorkloadId[] | null>(attempt, {
    slowestSeconds: 1,
    limit: timeLimit(policy.timeoutSeconds, 'workloads.timeout', 'WorkloadsUnhealthy'),
    look: async () => {
      // In this order, a pod that gets its node meanwhile is in one of the lists.
      const unplaced = await volumes.addTo(await cluster.podsOn('', signal))
      const [node, pods] = await Promise.all([cluster.node(name, signal), cluster.podsOn(name, signal)])
      if (node === null || !isVerified(node)) return { done: null }
      if (opened && node.unschedulable) throw failure('NodeChanged', 'another client has cordoned it meanwhile')
      const opening = { atMs: attempt.sinceScheduledMs(), uids: pods.map(({ uid }) => uid) }
      if (!node.unschedulable) opened ??= opening

      const openSeconds = opened ? (attempt.sinceScheduledMs() - opened.atMs) / 1000 : 0
      const otherNodes =
        unplaced.length > 0 ? (await cluster.recentNodes(signal)).filter((one) => one.name !== name) : []
      const trial = { node, pods, unplaced, otherNodes, before, openSeconds, policy, drain, mayLose, nowMs: Date.now() }
      const [expected, unproven] = [expectedPods(trial), await Promise.all(unprovenPods(trial).map(withStartFault))]
      // The verification excuses a DaemonSet while a pod waits for the node. That excuse ends with the cordon.
      const offer = await checkOffer(step, job, { node, machine: machineOfNode(node), pods }, true)
      const why = [...offer.why, ...[...unproven, ...expected].map(say)]

      // The pods on the node may need one that waits for it.
      if (!opened && (why.length === 0 || expected.length > 0)) {
        const now = await changeFreeNode(step, name, (one) => (isVerified(one) ? withCordon(before, false) : null))
        if (now?.unschedulable === false) opened = { ...opening, atMs: attempt.sinceScheduledMs() }
        return { why, atOnce: true }
      }
      if (why.length === 0) {
        // The pods of a machine that has gone down stay Ready for almost a minute.
        const isSilent = openSeconds > RENEWAL_SECONDS && 'why' in (await report(name))
        if (isSilent) return { why: ['the kubelet must report once more'], againMs: 1_000 }
        const served = [...byWorkload(pods.filter(isServing)).keys()].filter((id) => !isDaemonSet(id))
        return { done: served.slice(0, MOST_WORKLOADS) }
      }
      const outlook = outlookOf(unproven, trial, opened?.uids ?? [])
      const blamed = outlook === 'fails' ? unproven.filter((pod) => !isServing(pod)) : [...unproven, ...expected]
      const remedies = [...(offer.remedies ?? []), ...waysPastPods(blamed)]
      if (outlook === 'fails') throw failure('WorkloadsUnhealthy', sayReasons(blamed.map(sayUnready)), { remedies })
      return { why, remedies, ...(outlook === 'recovers' && { againMs: 1_000 }) }
    },
  })
})
