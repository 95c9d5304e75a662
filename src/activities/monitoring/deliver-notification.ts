import { cancellationSignal } from '@temporalio/activity'
import { failure, notYet } from '../../api/failures.ts'
import type { NotificationActivities } from '../../api/monitoring.ts'
import { progressTab } from '../../core/monitoring/progress-tab.ts'
import { withDeadline } from '../../ports/deadline.ts'
import type { Endpoints } from '../../ports/endpoints.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'

const DEADLINE_MS = 30_000

/** Returns the page of a workflow in Temporal's Web UI, or null if its address is unknown. */
export type WebUiPage = (workflowId: string) => string | null

export function deliverNotification(
  endpoints: Endpoints,
  pageOf: WebUiPage,
): NotificationActivities['deliverNotification'] {
  return async ({ endpoint, envelope: { id, timestamp, kind, event, ...content } }) => {
    const page = pageOf(content.workflowId)
    // The progress needs a worker, which `noderoll run` stops after the end.
    const showsProgress = kind === 'rollout' && event !== 'done' && event !== 'failed' && event !== 'cancelled'
    const data = {
      ...content,
      link: page && (showsProgress ? progressTab(page, content.runId) : `${page}/${content.runId}/history`),
    }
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
