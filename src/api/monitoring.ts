import { defineQuery } from '@temporalio/workflow'
import type { Progress } from '../core/model/progress.js'
import type { Notification } from '../core/monitoring/notification.js'
import type { Timing } from '../core/monitoring/timing.js'
import type { OfGeneration } from './generation.js'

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
