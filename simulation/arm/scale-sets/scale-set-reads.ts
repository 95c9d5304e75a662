import { type ArmAnswer, answer, refuse } from '../arm-answer.ts'
import type { ArmCall } from '../arm-calls.ts'
import type { ArmState } from '../arm-state.ts'
import { addressedInstances, INSTANCE_NOT_FOUND } from './addressed-instances.ts'
import { instancesOf } from './instances.ts'
import type { ScaleSetBodies } from './scale-set-bodies.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

export function listScaleSets(state: ArmState, bodies: ScaleSetBodies, group: string | null): ArmAnswer {
  const sets = Object.values(state.scaleSets).filter(
    ({ resourceGroup }) => group === null || resourceGroup.toLowerCase() === group.toLowerCase(),
  )
  return answer(200, { value: sets.map((set) => bodies.scaleSet(set)) })
}

/** Returns the response to a GET request for a scale set or its instances. Returns null for all other requests. */
export function readScaleSet(
  state: ArmState,
  bodies: ScaleSetBodies,
  set: ArmScaleSet,
  call: ArmCall,
): ArmAnswer | null {
  const withView = call.query.get('$expand')?.toLowerCase() === 'instanceview'
  switch (call.call) {
    case 'getScaleSet':
      return answer(200, bodies.scaleSet(set), { etag: `"${set.etag}"` })
    case 'scaleSetView':
      return answer(200, bodies.scaleSetView(set))
    case 'latestRollingUpgrade':
      return set.rollingUpgrade === null ? refuse(404, INSTANCE_NOT_FOUND) : answer(200, bodies.rollingUpgrade(set))
    case 'listInstances':
      return answer(200, { value: instancesOf(state, set).map((vm) => bodies.instance(vm, withView)) })
    case 'getInstance':
    case 'viewInstance': {
      const found = addressedInstances(state, set, call, undefined)
      if (found.kind === 'refused') return refuse(found.refusal.status, found.refusal.error)
      const [vm] = found.kind === 'found' ? found.vms : []
      if (vm === undefined) return refuse(404, INSTANCE_NOT_FOUND)
      if (call.call === 'viewInstance') return answer(200, bodies.instanceView(vm))
      return answer(200, bodies.instance(vm, withView), { etag: `"${vm.etag}"` })
    }
    default:
      return null
  }
}
