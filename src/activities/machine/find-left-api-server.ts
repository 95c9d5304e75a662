import { Context } from '@temporalio/activity'
import { defaultPayloadConverter, fromPayloadsAtIndex } from '@temporalio/common'
import type { ChangeJob } from '../../api/activities.ts'
import { TAKEOVER_SECONDS, type WorkLimit } from '../../api/timing.ts'
import { type Attempt, attempting } from '../run/attempt.ts'
import { eventsOf, type RunEvents, terminatedByReset } from '../run/reset-runs.ts'
import { pause } from '../run/wait.ts'

/** While the only control node is off, nobody can read its marks. Only the history of the terminated run names it. */
export function findLeftApiServer(_: object, limit: WorkLimit): Promise<ChangeJob | null> {
  const { client } = Context.current()
  return attempting('the reset', (attempt) => client.withAbortSignal(attempt.signal, () => find(attempt)), limit)
}

async function find({ runId, signal }: Attempt): Promise<ChangeJob | null> {
  for await (const events of terminatedByReset(runId)) {
    const left = await unverifiedStop(events)
    if (!left?.spec.acceptApiDowntime || left.node.type === 'worker') continue
    // For this time, a step of the terminated run may still stop or resize the machine.
    await pause(TAKEOVER_SECONDS * 1000, signal)
    const own = await unverifiedStop(await eventsOf(runId))
    return own?.node.machineId === left.node.machineId ? null : left
  }
  return null
}

/** Returns the input of the last stop, unless the verification has begun since. */
async function unverifiedStop(events: RunEvents): Promise<ChangeJob | null> {
  const last = events
    .map((event) => event.activityTaskScheduledEventAttributes)
    .findLast((step) => ['stopMachine', 'verifyHealth'].includes(step?.activityType?.name ?? ''))
  if (last?.activityType?.name !== 'stopMachine') return null
  return fromPayloadsAtIndex(defaultPayloadConverter, 0, last.input?.payloads)
}
