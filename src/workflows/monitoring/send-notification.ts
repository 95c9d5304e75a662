import { proxyActivities } from '@temporalio/workflow'
import { GENERATION } from '../../api/generation.ts'
import type { Envelope, NotificationActivities } from '../../api/monitoring.ts'
import { withActivityErrors } from '../activity-errors.ts'

const { deliverNotification } = proxyActivities<NotificationActivities>({
  startToCloseTimeout: '1 minute',
  scheduleToCloseTimeout: '6 hours',
  retry: { initialInterval: '2 seconds', maximumInterval: '5 minutes' },
})

/** Delivers one notification. It is a workflow of its own, so that its retries can outlast the rollout. */
export const sendNotification = withActivityErrors(
  async (endpoints: readonly string[], envelope: Envelope): Promise<void> => {
    const ends = await Promise.allSettled(
      endpoints.map((endpoint) =>
        deliverNotification.executeWithOptions({ summary: endpoint }, [
          { endpoint, envelope },
          { generation: GENERATION },
        ]),
      ),
    )
    for (const end of ends) if (end.status === 'rejected') throw end.reason
  },
)
