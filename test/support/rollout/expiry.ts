import type { ActivityInterceptorsFactory } from '@temporalio/worker'
import type { HeartbeatDetails } from '../../../src/activities/run/attempt.ts'
import type { WorkLimit } from '../../../src/api/timing.ts'
import type { RecoveryJob } from '../../../src/api/workloads.ts'
import { MOST_TIMEOUTS } from '../../../src/core/workloads/workload.ts'
import { SLACK_SECONDS } from '../../../src/workflows/steps.ts'

/**
 * Ends the time limit of a step when one of its waits matches the pattern, as `ACTIVITY: REASON`. A short limit in the
 * spec would also hit the healthy nodes on a busy computer, or end a step before it has seen its obstacle.
 */
export function expiringAt(pattern: () => RegExp | null): ActivityInterceptorsFactory {
  return (context) => ({
    inbound: {
      execute: (input, next) => {
        if (pattern() === null) return next(input)
        const { info, heartbeat } = context
        const before: HeartbeatDetails = info.heartbeatDetails ?? {}
        let earlierMs = before.workedMs ?? 0
        // A step adds the work of its earlier attempts each time that it reads its clock.
        const workedMs = { valueOf: () => earlierMs, toJSON: () => earlierMs }
        const listen = (details: HeartbeatDetails) => {
          if (details.waitsFor?.some((why) => pattern()?.test(`${info.activityType}: ${why}`))) {
            // A wait for workloads has room for several time limits, of which only the first runs out.
            const limits = (input.args[0] as RecoveryJob).mostSeconds ? MOST_TIMEOUTS : 1
            earlierMs = (((input.args[1] as WorkLimit).seconds - SLACK_SECONDS) * 1000) / limits
          }
          heartbeat(details)
        }
        Object.assign(context, { info: { ...info, heartbeatDetails: { ...before, workedMs } }, heartbeat: listen })
        return next(input)
      },
    },
  })
}
