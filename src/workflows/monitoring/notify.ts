import { CancellationScope, log, startChild, uuid4, workflowInfo } from '@temporalio/workflow'
import { NOTIFICATION_WORKFLOW } from '../../api/monitoring.ts'
import type { Subscription } from '../../core/model/subscription.ts'
import type { Notification } from '../../core/monitoring/notification.ts'
import { withSpecFile } from '../../core/monitoring/spec-file.ts'
import { inMarkdown } from '../../core/text/printable.ts'
import type { sendNotification } from './send-notification.ts'

const LONGEST_LINE = 2_000

/** Hands a notification to Temporal. Does not wait for its delivery, and never throws. */
export async function notify(
  subscriptions: readonly Subscription[] | undefined,
  notification: Notification,
): Promise<void> {
  const wanting = subscriptions?.filter(({ events }) => events.includes(notification.event)) ?? []
  if (wanting.length === 0) return
  const { workflowId, runId, memo } = workflowInfo()
  const id = uuid4()
  const lines = withSpecFile(notification.lines, memo?.specFile).map((line) =>
    line.length > LONGEST_LINE ? `${line.slice(0, LONGEST_LINE)}…` : line,
  )
  const envelope = { ...notification, lines, id, timestamp: new Date().toISOString(), workflowId, runId }
  await CancellationScope.nonCancellable(() =>
    startChild<typeof sendNotification>(NOTIFICATION_WORKFLOW, {
      workflowId: `noderoll-notification/${notification.cluster}/${id}`,
      args: [wanting.map(({ endpoint }) => endpoint), envelope],
      staticSummary: inMarkdown(notification.title.slice(0, 150)),
      parentClosePolicy: 'ABANDON',
    }),
  ).catch((error: unknown) => log.warn('Could not start a notification', { reason: String(error) }))
}
