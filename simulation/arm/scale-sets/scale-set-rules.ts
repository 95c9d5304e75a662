import type { ArmCall } from '../arm-calls.ts'
import { imageRefusal } from '../arm-images.ts'
import { fieldsOf } from '../arm-rules.ts'
import type { ArmSettings } from '../arm-settings.ts'
import { type ArmRefusal, newVmsRefusal, sizeRefusal } from '../arm-size-rules.ts'
import type { ArmState } from '../arm-state.ts'
import { type InstanceVm, membersOf } from './instances.ts'
import { isFlexible, profileOf, type ScaleSetUpdate } from './scale-set-model.ts'
import type { ArmFields, ArmProtection, ArmScaleSet } from './scale-set-state.ts'

const MOST_INSTANCES = 1000

/** Returns ARM's error if ARM refuses this update of the scale set. Returns null if ARM accepts the update. */
export function updateRefusal(
  settings: ArmSettings,
  state: ArmState,
  set: ArmScaleSet,
  { capacity, size = set.size, properties = {} }: ScaleSetUpdate,
): ArmRefusal | null {
  if (capacity !== undefined && !(Number.isInteger(capacity) && capacity >= 0 && capacity <= MOST_INSTANCES)) {
    const message = `The value ${capacity} of parameter sku.capacity is out of range. The value must be between 0 and ${MOST_INSTANCES}, inclusive.`
    return { status: 400, error: { code: 'InvalidParameter', message, target: 'sku.capacity' } }
  }
  const wanted = imageOf(fieldsOf(properties.virtualMachineProfile))
  const existing = imageOf(profileOf(set))
  if (('id' in wanted && 'publisher' in existing) || ('publisher' in wanted && 'id' in existing)) {
    const message = 'The Image type for a Virtual Machine Scale Set may not be changed.'
    return { status: 409, error: { code: 'OperationNotAllowed', message } }
  }
  // Source: Azure/azure-rest-api-specs#10322. The message is not recorded.
  if ('id' in existing && 'storageProfile' in fieldsOf(properties.virtualMachineProfile) && !('id' in wanted))
    return invalidImage("Required parameter 'imageReference' is missing (null).")
  // Only the images of a gallery have versions. The message is not recorded.
  if (/Microsoft\.Compute\/images\/[^/]+\/versions\//i.test(String(wanted.id)))
    return invalidImage('The value of parameter imageReference.id is invalid.')
  const missingImage = imageRefusal(settings, wanted, existing)
  if (missingImage !== null) return missingImage
  const more = (capacity ?? set.capacity) - membersOf(state, set).length
  return more > 0 || size !== set.size ? newVmsRefusal(settings, state, size, Math.max(0, more)) : null
}

function invalidImage(message: string): ArmRefusal {
  return { status: 400, error: { code: 'InvalidParameter', message, target: 'imageReference' } }
}

/**
 * Refuses the calls that are made for Uniform scale sets. Source for instance views: Azure/azure-sdk-for-go#19707. Azure
 * accepts some of the other calls, but no recording shows their responses, so a client must not depend on them.
 */
export function flexibleRefusal(set: ArmScaleSet, { call, instance }: ArmCall): ArmRefusal | null {
  const isForUniform = instance !== null || ['listInstances', 'scaleSetView', 'latestRollingUpgrade'].includes(call)
  if (!isFlexible(set) || !isForUniform) return null
  const message = `Operation '${call}' is not allowed on Virtual Machine Scale Set '${set.name}'.`
  return { status: 400, error: { code: 'BadRequest', message } }
}

/** Returns ARM's error if these instances cannot get the latest model now. */
export function upgradeRefusal(
  settings: ArmSettings,
  state: ArmState,
  set: ArmScaleSet,
  vms: readonly InstanceVm[],
): ArmRefusal | null {
  const changes = set.operations.map((id) => state.operations[id]?.change)
  if (changes.some((change) => change?.kind === 'scaleSet' && change.act === 'upgrade')) {
    const message =
      'The request failed due to conflict with a concurrent request. To resolve it, please refer to https://aka.ms/activitylog to get more details on the conflicting requests.'
    return { status: 409, error: { code: 'Conflict', message } }
  }
  const resized = vms.filter(({ size }) => size !== set.size)
  return resized.map((vm) => sizeRefusal(settings, state, vm, set.size)).find((refusal) => refusal !== null) ?? null
}

/** Reads the protection policy of an instance. Returns null if the request contains none. */
export function protectionIn(body: unknown): ArmProtection | null {
  const { protectionPolicy } = fieldsOf(fieldsOf(body).properties)
  if (protectionPolicy === undefined) return null
  const { protectFromScaleIn, protectFromScaleSetActions } = fieldsOf(protectionPolicy)
  return {
    protectFromScaleIn: protectFromScaleIn === true,
    protectFromScaleSetActions: protectFromScaleSetActions === true,
  }
}

function imageOf(profile: ArmFields): ArmFields {
  return fieldsOf(fieldsOf(profile.storageProfile).imageReference)
}
