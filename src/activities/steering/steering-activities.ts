import type { SteeringActivities } from '../../api/steering.ts'
import type { World } from '../../ports/connections.ts'
import { attempting } from '../run/attempt.ts'
import type { WithLimit } from '../run/define-step.ts'
import { calendarOf } from './calendar.ts'
import { callHook } from './call-hook.ts'
import { checkSoak } from './check-soak.ts'
import { readGates } from './read-gates.ts'
import { readObjectGates } from './read-object-gates.ts'

/** Windows, queries and hooks need no connection to the cluster. So the second hook also runs while the cluster is down. */
export function steeringActivities(world: World): WithLimit<Omit<SteeringActivities, 'planSteering'>> {
  return {
    checkSoak: checkSoak(world),
    readObjectGates: readObjectGates(world),
    readWindows: ({ windows, nowMs }, limit) => attempting('', async () => calendarOf(windows, nowMs), limit),
    readGates: ({ gates }, limit) => attempting('', ({ signal }) => readGates(world.endpoints, gates, signal), limit),
    callHook: (call, limit) => attempting(call.data.node, (attempt) => callHook(world.endpoints, call, attempt), limit),
  }
}
