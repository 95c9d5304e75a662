import type { Client } from '@temporalio/client'
import { tsToMs } from '@temporalio/common'

/** Prints on stderr how long the activities of each type have taken in all, the slowest first. */
export async function printStepTimes(client: Client, workflowId: string): Promise<void> {
  const events = (await client.workflow.getHandle(workflowId).fetchHistory()).events ?? []
  const totals = new Map<string, number>()
  for (const { eventTime, activityTaskCompletedEventAttributes: completed } of events) {
    const scheduled = completed && events[Number(completed.scheduledEventId) - 1]
    const name = scheduled?.activityTaskScheduledEventAttributes?.activityType?.name
    if (name && name !== 'watchWorkloads')
      totals.set(name, (totals.get(name) ?? 0) + tsToMs(eventTime) - tsToMs(scheduled?.eventTime))
  }
  const slowest = [...totals].sort(([, a], [, b]) => b - a)
  console.error(slowest.map(([name, ms]) => `${name} ${(ms / 1000).toFixed(1)} s`).join(', '))
}
