// The steps of `planRollout` and `clusterStatus`, for a command that runs them without a workflow.

import { asyncLocalStorage, type Context } from '@temporalio/activity'
import { checkSpec, checkTarget } from '../activities/begin/check-spec.ts'
import { readStatus } from '../activities/monitoring/read-status.ts'
import { planSteering } from '../activities/plan/plan-steering.ts'
import { readPlan } from '../activities/plan/read-plan.ts'
import type { ClusterStatus, PlanReport } from '../api/activities.ts'
import { withSteering } from '../api/with-steering.ts'
import type { World } from '../ports/connections.ts'

export { retryPauseMs } from '../activities/run/work-clock.ts'

const LIMIT = { seconds: 720 }

export function planWith(world: World, request: object): Promise<PlanReport> {
  return asSteps(async () => {
    const { spec } = asJson(await checkSpec(world)({ spec: asJson(request) }, LIMIT))
    const limit = { seconds: LIMIT.seconds + (spec.job?.task ? spec.limits.machineSeconds : 0) }
    const plan = await readPlan(world)({ spec, beforeStart: true }, limit)
    if (!spec.steering && !plan.inheritsRules) return plan
    return withSteering(plan, (await planSteering(world)({ spec, nowMs: Date.now() }, limit)).plan)
  })
}

export function statusWith(world: World, request: object): Promise<ClusterStatus> {
  return asSteps(async () => readStatus(world)(await checkTarget(world)({ request: asJson(request) }, LIMIT), LIMIT))
}

/** This context has all that a step without a workflow uses. */
async function asSteps<T>(steps: () => Promise<T>): Promise<T> {
  const [nowMs, ignore] = [Date.now(), (): void => undefined]
  const info = { attempt: 1, scheduledTimestampMs: nowMs, currentAttemptScheduledTimestampMs: nowMs }
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore }
  const context = { info, log, heartbeat: ignore, cancellationSignal: new AbortController().signal }
  return asJson(await asyncLocalStorage.run(context as unknown as Context, steps))
}

/** A workflow passes its values as JSON, which has no `undefined`. */
function asJson<T>(value: T): T {
  return JSON.parse(JSON.stringify(value))
}
