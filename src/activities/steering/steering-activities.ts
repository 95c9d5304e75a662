import type { SteeringActivities } from '../../api/steering.js'
import type { World } from '../../ports/connections.js'
import { attempting } from '../run/attempt.js'
import type { WithLimit } from '../run/define-step.js'
import { calendarOf } from './calendar.js'
import { callHook } from './call-hook.js'
import { checkSoak } from './check-soak.js'
import { readGates } from './read-gates.js'
import { readObjectGates } from './read-object-gates.js'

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
