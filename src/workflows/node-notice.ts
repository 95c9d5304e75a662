import { TemporalFailure } from '@temporalio/common'
import { continueAsNew, isCancellation, setCurrentDetails, setHandler } from '@temporalio/workflow'
import { type Failed, failedOf, failure } from '../api/failures.ts'
import { waitingSignal } from '../api/messages.ts'
import { LONGEST_EVENT_SECONDS, type NoticeHarm, type NoticeJob, type NoticeResult } from '../api/notices.ts'
import { union } from '../core/model/change.ts'
import { LEAD_SECONDS, needsDrain } from '../core/model/notice.ts'
import { drainEndsAtMs } from '../core/notices/notice-drain.ts'
import { sayNames } from '../core/text/lists.ts'
import { inWebUi } from '../core/text/printable.ts'
import { withActivityErrors } from './activity-errors.ts'
import { notifyOfEnd, notifyOfFailure, notifyOfStart } from './notice-notifications.ts'
import { SLACK_SECONDS, step } from './steps.ts'

/** How often the workflow repeats a drain or a verification because the node changed right after it. */
const MOST_ROUNDS = 5

type Prepared = Omit<NoticeResult, 'node'>

/**
 * Drains a node before the platform interrupts its machine, and returns the node to service afterwards. Takes no Lease
 * and never changes a machine. Fails if the node was not empty in time, or is not healthy afterwards.
 */
export const nodeNotice = withActivityErrors(async (job: NoticeJob): Promise<NoticeResult> => {
  setHandler(waitingSignal, ({ why }) => setCurrentDetails(`Last wait: ${inWebUi(why.join('; '))}`))
  if (job.isCleanup) return notifyOfEnd(job, { drain: 'notNeeded', node: await returnToService(job, false) })
  if (!needsDrain(job.notice)) {
    await step('reportNotice', { summary: job.nodeName }, job)
    return { drain: 'notNeeded', node: 'unchanged' }
  }
  // The event also happens after a failed drain, so the node must return to service in both cases.
  const prepared = await prepare(job).catch((error) => reportFailure(job, error))
  const wasWithdrawn = 'drain' in prepared && prepared.drain === 'withdrawn'
  const node = await returnToService(job, wasWithdrawn).catch((error) => reportFailure(job, error))
  if (typeof node !== 'string') {
    const advice = 'Check the machine. The node stays cordoned until the event is over and the node is healthy'
    throw failure(node.type, `${node.message}. ${advice}`, prepared)
  }
  if ('message' in prepared) throw failure(prepared.type, prepared.message, { node })
  return notifyOfEnd(job, { ...prepared, node })
})

async function prepare(job: NoticeJob): Promise<Prepared> {
  const options = { summary: job.nodeName, budgetSeconds: LEAD_SECONDS + SLACK_SECONDS }
  const cordon = await step('cordonAnnouncedNode', options, job)
  if (cordon !== 'byRollout') await notifyOfStart(job)
  if (cordon !== 'cordoned') return { drain: cordon }
  const timed = { ...job, endsAtMs: drainEndsAtMs(job.notice, Date.now()) }
  let harm: NoticeHarm = {}
  for (let round = 1; ; round++) {
    const { kind: drain, returning, ...found } = await step('drainAnnouncedNode', options, timed)
    harm = joined(harm, found)
    if (drain === 'withdrawn') return { drain, ...harm }
    if (harm.staying) return { drain, ...harm, whyNotApproved: `pod ${sayNames(harm.staying)} stays with its data` }
    const approval = await step('approveNotice', options, { ...timed, returning })
    if (approval.kind === 'approved') return { drain, ...harm }
    if (approval.kind === 'withheld') return { drain, ...harm, whyNotApproved: approval.why }
    if (round === MOST_ROUNDS) throw failure('DrainBlocked', `${job.nodeName} did not stay empty: ${approval.why}`)
  }
}

function joined(earlier: NoticeHarm, later: NoticeHarm): NoticeHarm {
  const [a, b] = [earlier.lost, later.lost]
  return { ...earlier, ...later, ...(a && b && { lost: { data: union(a.data, b.data), pods: union(a.pods, b.pods) } }) }
}

async function returnToService(job: NoticeJob, wasWithdrawn: boolean): Promise<NoticeResult['node']> {
  const { nodeName: summary, limits } = job
  const waiting = { summary, budgetSeconds: LONGEST_EVENT_SECONDS + SLACK_SECONDS }
  const budgetSeconds = limits.verifySeconds + limits.settleSeconds + SLACK_SECONDS
  for (let round = 1; round <= MOST_ROUNDS; round++) {
    const end = await step('awaitNoticeEnd', waiting, { ...job, wasWithdrawn })
    if (end === 'deleted' || end === 'stopped') return end
    if (end !== 'over') await continueAsNew({ ...job, notice: end })
    await step('verifyAnnouncedNode', { summary, budgetSeconds }, job)
    const node = await step('uncordonAnnouncedNode', { summary }, job)
    if (node !== 'changed') return node
  }
  throw failure('VerifyFailed', `${job.nodeName} passed its checks ${MOST_ROUNDS} times, but did not stay healthy`)
}

async function reportFailure(job: NoticeJob, error: unknown): Promise<Failed> {
  if (isCancellation(error) || !(error instanceof TemporalFailure)) throw error
  const failed = failedOf(error, 'a step')
  await notifyOfFailure(job, failed)
  return failed
}
