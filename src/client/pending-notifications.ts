import type { Client } from '@temporalio/client'
import { NOTIFICATION_WORKFLOW } from '../api/monitoring.ts'

/**
 * Waits for the last notifications of an ended rollout, so that its only worker can stop. Returns false if one has
 * failed or is still pending.
 */
export async function untilNotificationsAreSent(
  client: Client,
  workflowId: string,
  limitMs = 10_000,
): Promise<boolean> {
  const wait = async (): Promise<boolean> => {
    const { pendingChildren } = (await client.workflow.getHandle(workflowId).describe()).raw
    const pending = (pendingChildren ?? []).filter((child) => child.workflowTypeName === NOTIFICATION_WORKFLOW)
    const ends = await Promise.allSettled(pending.map((child) => client.workflow.result(child.workflowId ?? '')))
    return ends.every(({ status }) => status === 'fulfilled')
  }
  return client.withDeadline(Date.now() + limitMs, wait).catch(() => false)
}
