import { cancellationSignal } from '@temporalio/activity'
import { failure, notYet } from '../../api/failures.js'
import type { NotificationActivities } from '../../api/monitoring.js'
import { withDeadline } from '../../ports/deadline.js'
import type { Endpoints } from '../../ports/endpoints.js'
import { isTemporary, PortError } from '../../ports/errors.js'

const DEADLINE_MS = 30_000

/** Returns the page of a workflow in Temporal's Web UI, or null if its address is unknown. */
export type WebUiPage = (workflowId: string) => string | null

export function deliverNotification(
  endpoints: Endpoints,
  pageOf: WebUiPage,
): NotificationActivities['deliverNotification'] {
  return async ({ endpoint, envelope: { id, timestamp, kind, event, ...content } }) => {
    const page = pageOf(content.workflowId)
    // Without a run id, the page shows the newest run. After the end, that run can belong to a later rollout.
    const hasEnded = event === 'done' || event === 'failed' || event === 'cancelled'
    const data = { ...content, link: page !== null && hasEnded ? `${page}/${content.runId}/history` : page }
    try {
      await withDeadline<unknown>(DEADLINE_MS, cancellationSignal(), (signal) =>
        endpoints.typeOf(endpoint) === 'slack'
          ? endpoints.postToSlack(endpoint, data, signal)
          : endpoints.post(endpoint, { id, timestamp, type: `${kind}.${event}`, data }, signal),
      )
    } catch (error) {
      if (!(error instanceof PortError)) throw error
      const message = `could not send the notification "${content.title}": ${error.message}`
      const { onlyHere, retryAfterSeconds } = error
      throw onlyHere || isTemporary(error)
        ? notYet('Unreachable', message, retryAfterSeconds)
        : failure('NotAllowed', message)
    }
  }
}
