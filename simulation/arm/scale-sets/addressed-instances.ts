import type { ArmCall } from '../arm-calls.ts'
import { fieldsOf } from '../arm-rules.ts'
import type { ArmRefusal } from '../arm-size-rules.ts'
import type { ArmState } from '../arm-state.ts'
import { type InstanceVm, instancesOf } from './instances.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

export const INSTANCE_NOT_FOUND = { code: 'NotFound', message: 'The entity was not found in this Azure location.' }

type Addressed =
  | { readonly kind: 'found'; readonly vms: readonly InstanceVm[] }
  /** The instance in the URL does not exist. ARM accepts its deletion, but refuses all other calls. */
  | { readonly kind: 'missing' }
  | { readonly kind: 'refused'; readonly refusal: ArmRefusal }

/**
 * Finds the instance with the id in the URL, or the instances with the ids in the body. Without ids, or with the id
 * `*`, finds all instances that are not protected and not being deleted.
 */
export function addressedInstances(state: ArmState, set: ArmScaleSet, call: ArmCall, body: unknown): Addressed {
  const all = instancesOf(state, set)
  const { instanceIds } = fieldsOf(body)
  const inBody = Array.isArray(instanceIds) ? instanceIds.map(String) : ['*']
  const ids = call.instance === null ? inBody : [call.instance]
  if (ids.includes('*')) {
    const isOpen = ({ instance: { role, protection } }: InstanceVm) =>
      role !== 'leaving' && protection?.protectFromScaleSetActions !== true
    return { kind: 'found', vms: all.filter(isOpen) }
  }
  const vms: InstanceVm[] = []
  for (const id of new Set(ids)) {
    const found = all.find((vm) => (vm.flexibleScaleSet === null ? String(vm.instance.id) : vm.name) === id)
    if (found !== undefined) vms.push(found)
    else if (call.instance === null) return { kind: 'refused', refusal: notActive(id, call) }
    else return /^\d+$/.test(id) ? { kind: 'missing' } : { kind: 'refused', refusal: notANumber() }
  }
  return { kind: 'found', vms }
}

function notActive(id: string, { call }: ArmCall): ArmRefusal {
  const target = call === 'upgradeInstances' ? 'upgradePolicies.instanceIds' : 'instanceIds'
  const message = `The provided instanceId ${id} is not an active Virtual Machine Scale Set VM instanceId.`
  return { status: 400, error: { code: 'InvalidParameter', target, message } }
}

function notANumber(): ArmRefusal {
  const message = 'Virtual Machine Scale Set VM instanceId must be a number.'
  return { status: 400, error: { code: 'InvalidParameter', message, target: 'instanceId' } }
}
