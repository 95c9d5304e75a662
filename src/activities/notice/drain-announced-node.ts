import { Context } from '@temporalio/activity'
import { failedOf, failure } from '../../api/failures.ts'
import type { Pace } from '../../core/drain/pace.ts'
import { type Returning, withLastEvictions } from '../../core/drain/returning.ts'
import { exclusionForNotice } from '../../core/marks/exclusion.ts'
import { NOTHING } from '../../core/marks/transition.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import {
  graceWithin,
  hasTimeToWait,
  isImminent,
  isTooLateToDrain,
  policyForNotice,
} from '../../core/notices/notice-drain.ts'
import { cordonForNotice } from '../../core/notices/notice-mark.ts'
import { currentNotice } from '../../core/notices/notice-state.ts'
import { DEFAULT_POLICY } from '../../core/workloads/workload.ts'
import { drain } from '../drain/drain.ts'
import type { DrainOwner } from '../drain/drain-owner.ts'
import { removeStoppedPods } from '../drain/stopped-pods.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { announcedNode, changeAnnouncedNode, tellOfNotice } from './announced-node.ts'
import { withHarm } from './notice-harm.ts'

class Withdrawn extends Error {}

/** Runs the drain of a rollout within the time that the notice leaves. */
export const drainAnnouncedNode = defineStep<'drainAnnouncedNode'>(
  { does: 'drain an announced node of', refusedAs: 'NotAllowed' },
  async (job, step) => {
    const { attempt } = step
    const leftSeconds = (): number => (job.endsAtMs - Date.now()) / 1000
    const policy = policyForNotice(job.drain, job.notice, leftSeconds())
    let returning: Returning
    let waits = attempt.before.waitsFor ?? []
    const waitsFor: Step['attempt']['waitsFor'] = (why, isError) => {
      waits = why
      return attempt.waitsFor(why, isError)
    }
    const overtaken = (): Error =>
      failure('DrainBlocked', [`the ${job.notice.type} began before ${job.nodeName} was empty`, ...waits].join('; '))
    const stillAnnounced = (node: NodeRecord | null): NodeRecord => {
      if (node?.uid !== job.nodeUid) throw overtaken()
      const notice = currentNotice(node, job.notice)
      if (notice === null && leftSeconds() > 0) throw new Withdrawn()
      if (notice === null || isTooLateToDrain(notice)) throw overtaken()
      return node
    }
    const confirm = async (): Promise<NodeRecord> => stillAnnounced(await announcedNode(step, job))
    const owner: DrainOwner = {
      confirm,
      cordonAgain: (node) => {
        const change = cordonForNotice(stillAnnounced(node), job.notice, Date.now())
        return change === null ? NOTHING : { kind: 'change', change }
      },
      exclusion: exclusionForNotice,
      isImminent: () => isImminent(leftSeconds(), policy.loadBalancerSettleSeconds),
      returningOf: () => returning,
      recordReturning: async (node, pods) => {
        returning = withLastEvictions(returning, pods)
        return node
      },
      graceOf: (pod) => graceWithin(pod, policy, leftSeconds()),
      mayWait: (pod) => hasTimeToWait(pod, policy, leftSeconds()),
      isEarly: job.notice.isShared === true,
      unavoidable: `the ${job.notice.type} of ${job.nodeName}`,
    }
    const exclude = (): Promise<unknown> => changeAnnouncedNode(step, job, (node) => exclusionForNotice(node, true))
    try {
      const limitSeconds = attempt.sinceScheduledMs() / 1000 + leftSeconds()
      const listening = { ...step, attempt: { ...attempt, waitsFor } }
      const sinceMs = Context.current().info.scheduledTimestampMs
      const pace: Pace = { policy: DEFAULT_POLICY, baselines: [], sinceMs }
      const node = await confirm()
      const { evicted, ...harm } = await withHarm(step, node, policy, (own) =>
        drain(listening, { policy: own, limitSeconds, pace }, node, owner),
      )
      await exclude()
      void tellOfNotice(step, job, normal('NoderollDrained', `The node is drained. Evicted pods: ${evicted}`))
      return { kind: 'drained', returning, ...harm }
    } catch (error) {
      if (error instanceof Withdrawn) {
        await removeStoppedPods(step, [job.nodeName])
        return { kind: 'withdrawn' }
      }
      // The event also comes after a failed drain. An error here must not hide that failure.
      if (!attempt.signal.aborted) await exclude().catch(() => undefined)
      const isDeleted = failedOf(error, 'drain').type === 'NodeChanged' && (await announcedNode(step, job)) === null
      throw isDeleted ? overtaken() : error
    }
  },
)
