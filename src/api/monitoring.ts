import { defineQuery } from '@temporalio/workflow'
import type { Progress } from '../core/model/progress.ts'
import type { Notification } from '../core/monitoring/notification.ts'
import type { Timing } from '../core/monitoring/timing.ts'
import type { OfGeneration } from './generation.ts'

export const NOTIFICATION_WORKFLOW = 'sendNotification'

/** A notification, and the workflow run that it is about. */
export interface Envelope extends Notification {
  readonly id: string
  readonly timestamp: string
  readonly workflowId: string
  readonly runId: string
}

export interface NotificationActivities {
  deliverNotification(
    input: { readonly endpoint: string; readonly envelope: Envelope },
    of: OfGeneration,
  ): Promise<void>
}

export interface Measured {
  readonly progress: Progress
  readonly timing: Timing
  readonly skipped: number
  readonly quarantined: number
}

export const metricsQuery = defineQuery<Measured>('metrics')
