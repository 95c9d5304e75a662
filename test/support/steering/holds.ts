import type { Client, WorkflowHandle } from '@temporalio/client'
import { tsToMs } from '@temporalio/common/time'
import type { Hold, HoldKind } from '../../../src/core/model/hold.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { runsFrom } from '../temporal/started-workflows.ts'
import { waitUntil } from '../wait.ts'

/** Waits until the rollout rests in such a hold. */
export function untilHold(handle: WorkflowHandle, kind: HoldKind, reason = /./): Promise<Hold> {
  const check = async () => {
    const { hold, phase } = await handle.query<Progress>('progress')
    return ['waiting', 'paused'].includes(phase) && hold?.kind === kind && reason.test(hold.reason) && hold
  }
  return waitUntil(check, { for: `a hold of kind ${kind} that matches ${reason}`, everyMs: 200, timeoutMs: 120_000 })
}

export interface Timeline {
  readonly eventsPerRun: readonly number[]
  /** The workflow's times at which it ordered this activity. */
  timesOf(activity: string): number[]
}

export async function timelineOf(client: Client, handle: WorkflowHandle): Promise<Timeline> {
  const first = (await handle.describe()).raw.workflowExecutionInfo?.firstRunId ?? ''
  const runs = (await runsFrom(client, handle.workflowId, first)).map(({ history }) => history.events ?? [])
  return {
    eventsPerRun: runs.map((events) => events.length),
    timesOf: (activity) =>
      runs
        .flat()
        .filter((event) => event.activityTaskScheduledEventAttributes?.activityType?.name === activity)
        .map(({ eventTime }) => tsToMs(eventTime)),
  }
}
