import { type ArmAnswer, answer, refuse } from '../arm-answer.ts'
import { asyncHeaders } from '../arm-async-headers.ts'
import { busyRefusal, etagRefusal, fieldsOf, judgePower, textsOf } from '../arm-rules.ts'
import type { ArmSettings } from '../arm-settings.ts'
import type { ArmState } from '../arm-state.ts'
import type { ArmWrite } from '../arm-write.ts'
import { addressedInstances, INSTANCE_NOT_FOUND } from './addressed-instances.ts'
import type { InstanceVm } from './instances.ts'
import type { ScaleSetBodies } from './scale-set-bodies.ts'
import type { ScaleSetOperations } from './scale-set-operations.ts'
import { protectionIn, upgradeRefusal } from './scale-set-rules.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

export interface ScaleSetParts {
  readonly settings: ArmSettings
  readonly state: ArmState
  readonly bodies: ScaleSetBodies
  readonly operations: ScaleSetOperations
}

const POWERS = {
  deallocateInstances: 'deallocate',
  powerOffInstances: 'powerOff',
  startInstances: 'start',
  restartInstances: 'restart',
} as const

/** Answers a request that changes or deletes instances of a scale set. */
export function changeInstances(parts: ScaleSetParts, write: ArmWrite, set: ArmScaleSet): ArmAnswer {
  const { settings, state, operations } = parts
  const { call } = write.call
  const found = addressedInstances(state, set, write.call, write.body)
  if (found.kind === 'refused') return refuse(found.refusal.status, found.refusal.error)
  const vms = found.kind === 'found' ? found.vms : []
  const accepted = (operation: ReturnType<typeof operations.changeInstances>) =>
    answer(202, undefined, asyncHeaders(settings, write, operation, true, true))

  // ARM accepts the deletion of an instance that no longer exists.
  if (call === 'deleteInstances') return accepted(operations.deleteInstances(set, vms, write))
  if (found.kind === 'missing') return refuse(404, INSTANCE_NOT_FOUND)
  const refusal =
    (call === 'upgradeInstances' ? upgradeRefusal(settings, state, set, vms) : null) ??
    vms.map((vm) => busyRefusal(state, vm)).find((busy) => busy !== null)
  if (refusal) return refuse(refusal.status, refusal.error)

  switch (call) {
    case 'upgradeInstances': {
      const change = { kind: 'upgradeInstance' } as const
      const isBehind = ({ instance }: InstanceVm) => instance.modelVersion !== set.modelVersion
      const changes = vms.map((vm) => ({ vm, change, effective: isBehind(vm) }))
      return accepted(operations.changeInstances(set, 'upgrade', changes, write))
    }
    case 'reimageInstances': {
      const change = { kind: 'reimageInstance' } as const
      const changes = vms.map((vm) => ({ vm, change, effective: true }))
      return accepted(operations.changeInstances(set, 'reimage', changes, write))
    }
    case 'deallocateInstances':
    case 'powerOffInstances':
    case 'startInstances':
    case 'restartInstances': {
      const verdicts = vms.map((vm) => ({ vm, ...judgePower(vm, POWERS[call]) }))
      const changes = []
      for (const verdict of verdicts) {
        if (verdict.kind === 'refused') return refuse(verdict.refusal.status, verdict.refusal.error)
        if (verdict.kind === 'accepted') changes.push(verdict)
      }
      return accepted(operations.changeInstances(set, 'power', changes, write))
    }
    default:
      return updateInstance(parts, write, vms[0])
  }
}

/** Answers a PUT request, which sets the protection or the tags of one instance. */
function updateInstance({ settings, bodies, operations }: ScaleSetParts, write: ArmWrite, vm?: InstanceVm): ArmAnswer {
  if (vm === undefined) return refuse(404, INSTANCE_NOT_FOUND)
  const outdated = etagRefusal(write.ifMatch, vm.etag)
  if (outdated !== null) return refuse(outdated.status, outdated.error)
  const protection = protectionIn(write.body)
  if (protection?.protectFromScaleSetActions && !protection.protectFromScaleIn) {
    const message = 'protectFromScaleSetActions can be true only if protectFromScaleIn is true.'
    return refuse(400, { code: 'InvalidParameter', message, target: 'protectionPolicy' })
  }
  const { tags } = fieldsOf(write.body)
  const change = { kind: 'updateInstance', protection, tags: tags === undefined ? null : textsOf(tags) } as const
  const before = JSON.stringify([vm.tags, vm.instance.protection])
  const after = {
    ...vm,
    tags: change.tags ?? vm.tags,
    instance: { ...vm.instance, protection: protection ?? vm.instance.protection },
  }
  const isNew = JSON.stringify([after.tags, after.instance.protection]) !== before
  const operation = operations.updateInstance(vm, change, isNew, write)
  // Like ARM, return the requested values immediately.
  return answer(200, bodies.instance({ ...after, provisioningState: 'Updating', etag: vm.etag }, false), {
    ...asyncHeaders(settings, write, operation, false, false),
    etag: `"${vm.etag}"`,
  })
}
