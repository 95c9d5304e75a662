import { Context } from '@temporalio/activity'
import { failedOf, failure } from '../../api/failures.js'
import type { Pace } from '../../core/drain/pace.js'
import { type Returning, withLastEvictions } from '../../core/drain/returning.js'
import { exclusionForNotice } from '../../core/marks/exclusion.js'
import { NOTHING } from '../../core/marks/transition.js'
import type { NodeRecord } from '../../core/model/node.js'
import {
  graceWithin,
  hasTimeToWait,
  isImminent,
  isTooLateToDrain,
  policyForNotice,
} from '../../core/notices/notice-drain.js'
import { cordonForNotice } from '../../core/notices/notice-mark.js'
import { currentNotice } from '../../core/notices/notice-state.js'
import { DEFAULT_POLICY } from '../../core/workloads/workload.js'
import { drain } from '../drain/drain.js'
import type { DrainOwner } from '../drain/drain-owner.js'
import { removeStoppedPods } from '../drain/stopped-pods.js'
import { defineStep, type Step } from '../run/define-step.js'
import { normal } from '../run/node-events.js'
import { announcedNode, changeAnnouncedNode, tellOfNotice } from './announced-node.js'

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
      const { evicted } = await drain(listening, { policy, limitSeconds, pace }, await confirm(), owner)
      await exclude()
      void tellOfNotice(step, job, normal('NoderollDrained', `The node is drained. Evicted pods: ${evicted}`))
      return { kind: 'drained', returning }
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
