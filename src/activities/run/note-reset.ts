import { activityInfo } from '@temporalio/activity'

export async function noteReset(): Promise<string> {
  return activityInfo().workflowExecution?.runId ?? ''
}
