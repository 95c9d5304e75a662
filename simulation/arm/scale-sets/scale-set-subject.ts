import type { ArmCall } from '../arm-calls.ts'
import type { ArmRequest } from '../arm-log.ts'
import { fieldsOf } from '../arm-rules.ts'
import { type ArmState, keyOf } from '../arm-state.ts'
import { SCALE_SET_CALLS } from './scale-set-calls.ts'
import { isFlexible } from './scale-set-model.ts'

/**
 * Returns the name of the scale set or instance (`vm`) and the VM size (`size`) for a request. Returns null if the
 * request is not for a scale set.
 */
export function scaleSetSubject(state: ArmState, call: ArmCall, body: unknown): Pick<ArmRequest, 'vm' | 'size'> | null {
  if (call.call === 'operation') {
    const operation = state.operations[call.name]
    const set = operation?.change.kind === 'scaleSet' ? state.scaleSets[operation.on] : undefined
    return set === undefined ? null : { vm: set.name, size: set.size }
  }
  if (!SCALE_SET_CALLS.some(([, , name]) => name === call.call)) return null
  const set = state.scaleSets[keyOf(call.resourceGroup ?? '', call.name)]
  const name = set?.name ?? call.name
  const { instanceIds, sku } = fieldsOf(body)
  const ids = call.instance === null ? instanceIds : [call.instance]
  const isOne = Array.isArray(ids) && ids.length === 1 && ids[0] !== '*'
  const size = fieldsOf(sku).name
  const prefix = set !== undefined && isFlexible(set) ? '' : `${name}_`
  return { vm: isOne ? `${prefix}${ids[0]}` : name, size: typeof size === 'string' ? size : (set?.size ?? null) }
}
