import type { ArmFaultEffect } from '../arm-faults.ts'
import type { ArmOperations } from '../arm-operations.ts'
import type { ArmSettings } from '../arm-settings.ts'
import { type ArmChange, type ArmOperation, type ArmState, keyOf, keyOfVm } from '../arm-state.ts'
import { type InstanceVm, instancesOf, membersOf, newInstance } from './instances.ts'
import { type ScaleSetUpdate, updateScaleSet } from './scale-set-model.ts'
import type { ArmScaleSet, InstanceChange, ScaleSetChange } from './scale-set-state.ts'
import { chosenForScaleIn, extraPositions, unkindZoneForNew, zoneForNew } from './scaling.ts'

/** The number of the request that started an operation, and the fault that a test has added for this request. */
export interface Cause {
  readonly request: number
  readonly fault: ArmFaultEffect | null
}

/** Cause of an operation that no request has started. For example, Azure's autoscaling starts such operations. */
export const NO_REQUEST: Cause = { request: 0, fault: null }

/**
 * Runs the operations on scale sets. An operation on a scale set starts operations on single instances, and ends when
 * all of them have ended.
 */
export class ScaleSetOperations {
  readonly #settings: ArmSettings
  readonly #state: ArmState
  readonly #operations: ArmOperations

  constructor(settings: ArmSettings, state: ArmState, operations: ArmOperations) {
    this.#settings = settings
    this.#state = state
    this.#operations = operations
  }

  /** Changes the model immediately. Then creates or deletes instances until their number is equal to the capacity. */
  update(set: ArmScaleSet, update: ScaleSetUpdate, cause: Cause): ArmOperation {
    if (cause.fault?.kind === 'noEffect') return this.#begin(set, 'update', [], false, cause)
    const { etag } = set
    updateScaleSet(set, update)
    const parts = update.capacity === undefined ? [] : this.#scale(set, cause)
    return this.#begin(set, 'update', parts, set.etag !== etag, cause)
  }

  /** Deletes instances and lowers the capacity by their number. */
  deleteInstances(set: ArmScaleSet, vms: readonly InstanceVm[], cause: Cause): ArmOperation {
    const count = vms.filter(({ instance }) => instance.role === 'member').length
    if (count > 0) {
      const until = Date.now() + this.#settings.delays.capacityLagMs
      set.staleCapacity = { capacity: capacityShownBy(set), until }
      set.capacity -= count
      set.zoneOfLastDeletion = vms.at(-1)?.zone ?? null
      set.etag += 1
    }
    return this.#begin(set, 'deleteInstances', this.#delete(vms, cause), false, cause)
  }

  /** Deletes the scale set and all its instances. */
  delete(set: ArmScaleSet, cause: Cause): ArmOperation {
    return this.#begin(set, 'delete', this.#delete(instancesOf(this.#state, set), cause), true, cause)
  }

  /** Changes one instance. The scale set itself does not change. */
  updateInstance(vm: InstanceVm, change: InstanceChange, effective: boolean, cause: Cause): ArmOperation {
    return this.#operations.begin(keyOfVm(vm), change, effective, cause.request, cause.fault)
  }

  /** Makes the same change on several instances. */
  changeInstances(
    set: ArmScaleSet,
    act: 'upgrade' | 'reimage' | 'power',
    changes: readonly { readonly vm: InstanceVm; readonly change: ArmChange; readonly effective: boolean }[],
    cause: Cause,
  ): ArmOperation {
    const parts = changes.map(({ vm, change, effective }) => this.#beginOn(vm, change, effective, cause))
    return this.#begin(set, act, parts, false, cause)
  }

  /** Updates the scale set after an operation on the scale set or on one of its instances has ended. */
  ended(operation: ArmOperation): void {
    const { change, on } = operation
    const set = this.#state.scaleSets[change.kind === 'scaleSet' ? on : on.slice(0, on.lastIndexOf('/'))]
    if (set === undefined) return
    if (change.kind === 'scaleSet') {
      this.#finished(set, operation, change)
      return
    }
    if (change.kind === 'deleteVm') this.#deleted(set, on)
    for (const id of [...set.operations]) this.#finishAfterParts(set, id)
  }

  #scale(set: ArmScaleSet, cause: Cause): string[] {
    const members = membersOf(this.#state, set)
    if (set.capacity >= members.length) return this.#create(set, set.capacity - members.length, cause)
    const chosen = chosenForScaleIn(members, members.length - set.capacity)
    set.capacity = members.length - chosen.length
    return this.#delete(chosen, cause)
  }

  #create(set: ArmScaleSet, count: number, cause: Cause): string[] {
    const extras = extraPositions(set.properties.overprovision === true ? count : 0)
    return Array.from({ length: count + extras.size }, (_, at) => {
      const instances = instancesOf(this.#state, set)
      // A test must know the zones of the instances that it adds itself.
      const zone = cause === NO_REQUEST ? zoneForNew(set.zones, instances) : unkindZoneForNew(set, instances)
      const { vm, disks } = newInstance(this.#settings, set, zone, extras.has(at) ? 'extra' : 'member')
      for (const disk of disks) this.#state.disks[keyOf(disk.resourceGroup, disk.name)] = disk
      this.#state.vms[keyOfVm(vm)] = vm
      return this.#beginOn(vm, { kind: 'createVm' }, true, cause)
    })
  }

  #delete(vms: readonly InstanceVm[], cause: Cause): string[] {
    return vms.flatMap((vm) => {
      if (vm.instance.role === 'leaving') return vm.operation ?? []
      vm.instance.role = 'leaving'
      const noticeMs = hasTerminateNotification(vm) ? this.#settings.delays.terminateMs : 0
      return this.#beginOn(vm, { kind: 'deleteVm', noticeMs }, true, cause)
    })
  }

  #beginOn(vm: InstanceVm, change: ArmChange, effective: boolean, { request, fault }: Cause): string {
    return this.#operations.begin(keyOfVm(vm), change, effective, request, fault).id
  }

  /** `effective` is true if the operation changes the scale set itself, and not only instances. */
  #begin(
    set: ArmScaleSet,
    act: ScaleSetChange['act'],
    parts: string[],
    effective: boolean,
    { request, fault }: Cause,
  ): ArmOperation {
    const change: ScaleSetChange = { kind: 'scaleSet', act, parts }
    const operation = this.#operations.begin(keyOf(set.resourceGroup, set.name), change, effective, request, fault)
    set.operations.push(operation.id)
    return operation
  }

  /** Deletes the disks of a deleted instance. If Azure could not delete the instance, it becomes a member again. */
  #deleted(set: ArmScaleSet, key: string): void {
    const { vms, disks } = this.#state
    const instance = vms[key]?.instance
    if (instance?.role === 'leaving') {
      instance.role = 'member'
      set.capacity += 1
      return
    }
    for (const [name, disk] of Object.entries(disks)) if (disk.vm === key) delete disks[name]
  }

  #finishAfterParts(set: ArmScaleSet, id: string): void {
    const { operations } = this.#state
    const change = operations[id]?.change
    if (change?.kind !== 'scaleSet' || change.parts.length === 0) return
    if (change.parts.some((part) => operations[part]?.endedAt === null)) return
    const extras = instancesOf(this.#state, set).filter((vm) => vm.instance.role === 'extra' && vm.operation === null)
    if (extras.length === 0) this.#operations.finish(id)
    else change.parts.push(...this.#delete(extras, NO_REQUEST))
  }

  #finished(set: ArmScaleSet, { id, on, status, effective }: ArmOperation, { act }: ScaleSetChange): void {
    set.operations.splice(set.operations.indexOf(id), 1)
    set.failed = status === 'Failed'
    if (act === 'delete' && effective) delete this.#state.scaleSets[on]
    else if (set.autoscale !== null && set.capacity < set.autoscale) {
      this.update(set, { capacity: set.autoscale }, NO_REQUEST)
    }
  }
}

/** Returns the capacity that responses contain. After a deletion, this can be an older value. */
export function capacityShownBy({ capacity, staleCapacity }: ArmScaleSet): number {
  return staleCapacity !== null && Date.now() < staleCapacity.until ? staleCapacity.capacity : capacity
}

function hasTerminateNotification({ instance }: InstanceVm): boolean {
  const { scheduledEventsProfile } = instance.profile as {
    scheduledEventsProfile?: { terminateNotificationProfile?: { enable?: boolean } }
  }
  return scheduledEventsProfile?.terminateNotificationProfile?.enable === true
}
