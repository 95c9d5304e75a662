import { type ArmAnswer, answer, notFound, refuse } from '../arm-answer.ts'
import { asyncHeaders } from '../arm-async-headers.ts'
import { etagRefusal, fieldsOf } from '../arm-rules.ts'
import type { ArmSettings } from '../arm-settings.ts'
import { type ArmOperation, type ArmState, keyOf } from '../arm-state.ts'
import type { ArmWrite } from '../arm-write.ts'
import { changeInstances } from './instance-requests.ts'
import { newScaleSet } from './new-scale-set.ts'
import type { ScaleSetBodies } from './scale-set-bodies.ts'
import { SCALE_SET_CALLS } from './scale-set-calls.ts'
import { updateIn } from './scale-set-model.ts'
import type { ScaleSetOperations } from './scale-set-operations.ts'
import { listScaleSets, readScaleSet } from './scale-set-reads.ts'
import { flexibleRefusal, updateRefusal } from './scale-set-rules.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

/** Answers all requests for scale sets and their instances. */
export class ScaleSetRequests {
  readonly #settings: ArmSettings
  readonly #state: ArmState
  readonly #bodies: ScaleSetBodies
  readonly #operations: ScaleSetOperations

  constructor(settings: ArmSettings, state: ArmState, bodies: ScaleSetBodies, operations: ScaleSetOperations) {
    this.#settings = settings
    this.#state = state
    this.#bodies = bodies
    this.#operations = operations
  }

  /** Returns null if the request is not for a scale set. The caller has checked that the resource group exists. */
  answer(write: ArmWrite): ArmAnswer | null {
    const { call } = write
    const group = call.resourceGroup ?? ''
    const set = this.#state.scaleSets[keyOf(group, call.name)]
    switch (call.call) {
      case 'listScaleSets':
        return listScaleSets(this.#state, this.#bodies, call.resourceGroup)
      case 'createScaleSet':
        return set === undefined ? this.#create(write) : this.#update(write, set)
      case 'deleteScaleSet': {
        if (set === undefined) return answer(204)
        const operation = this.#operations.delete(set, write)
        return answer(202, undefined, asyncHeaders(this.#settings, write, operation, true, true))
      }
      default: {
        if (!SCALE_SET_CALLS.some(([, , name]) => name === call.call)) return null
        if (set === undefined) return notFound('virtualMachineScaleSets', call.name, group)
        if (call.call === 'updateScaleSet') return this.#update(write, set)
        const refusal = flexibleRefusal(set, call)
        if (refusal !== null) return refuse(refusal.status, refusal.error)
        return readScaleSet(this.#state, this.#bodies, set, call) ?? this.#changeInstances(write, set)
      }
    }
  }

  #create(write: ArmWrite): ArmAnswer {
    const { call, body } = write
    const update = updateIn(body)
    const { zones } = fieldsOf(body)
    const set = newScaleSet({
      ...{ name: call.name, resourceGroup: call.resourceGroup ?? '', size: update.size ?? '', capacity: 0 },
      zones: Array.isArray(zones) ? zones.map(String) : [],
    })
    const refusal = updateRefusal(this.#settings, this.#state, { ...set, properties: {} }, update)
    if (refusal !== null) return refuse(refusal.status, refusal.error)
    this.#state.scaleSets[keyOf(set.resourceGroup, set.name)] = set
    return this.#updated(write, set, this.#operations.update(set, update, write), 201)
  }

  #update(write: ArmWrite, set: ArmScaleSet): ArmAnswer {
    const update = updateIn(write.body)
    const refusal = etagRefusal(write.ifMatch, set.etag) ?? updateRefusal(this.#settings, this.#state, set, update)
    if (refusal !== null) return refuse(refusal.status, refusal.error)
    return this.#updated(write, set, this.#operations.update(set, update, write), 200)
  }

  #updated(write: ArmWrite, set: ArmScaleSet, operation: ArmOperation, status: number): ArmAnswer {
    const headers = asyncHeaders(this.#settings, write, operation, false, true)
    return answer(status, this.#bodies.scaleSet(set), { ...headers, etag: `"${set.etag}"` })
  }

  #changeInstances(write: ArmWrite, set: ArmScaleSet): ArmAnswer {
    const parts = { settings: this.#settings, state: this.#state, bodies: this.#bodies, operations: this.#operations }
    return changeInstances(parts, write, set)
  }
}
