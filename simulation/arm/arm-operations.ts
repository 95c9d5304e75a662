import { randomUUID } from 'node:crypto'
import type { ArmFaultEffect } from './arm-faults.ts'
import type { ArmSettings } from './arm-settings.ts'
import type { ArmChange, ArmError, ArmOperation, ArmState, ArmVm } from './arm-state.ts'
import { changeInstance } from './scale-sets/instance-changes.ts'

const SHRINK: ArmError = { code: 'InvalidParameter', message: 'Disks or snapshot cannot be resized down.' }

export interface ArmEvents {
  changed(vmKey: string | null): void
  tookEffect(request: number): void
  ended(operation: ArmOperation): void
}

/** Runs ARM's long-running operations. An operation continues even if the client does not poll the operation. */
export class ArmOperations {
  readonly #settings: ArmSettings
  readonly #state: ArmState
  readonly #events: ArmEvents
  readonly #timers = new Map<string, NodeJS.Timeout>()

  constructor(settings: ArmSettings, state: ArmState, events: ArmEvents) {
    this.#settings = settings
    this.#state = state
    this.#events = events
  }

  /** Starts an operation. The caller must first check the change against the rules of ARM. */
  begin(
    on: string,
    change: ArmChange,
    effective: boolean,
    request: number,
    fault: ArmFaultEffect | null,
  ): ArmOperation {
    const now = Date.now()
    const disk = change.kind === 'updateDisk' ? this.#state.disks[on] : undefined
    const shrinks = change.kind === 'updateDisk' && change.sizeGiB < (disk?.sizeGiB ?? 0)
    const error =
      fault?.kind === 'operationFails' || fault?.kind === 'happensAnyway' ? fault.error : shrinks ? SHRINK : null
    const canceled = fault?.kind === 'operationFails' && fault.canceled === true
    const slower = fault?.kind === 'slow' ? fault.ms : 0
    const waitsForParts = change.kind === 'scaleSet' && change.parts.length > 0
    const operation: ArmOperation = {
      id: randomUUID(),
      change,
      on,
      startedAt: now,
      endsAt: fault?.kind === 'neverEnds' || waitsForParts ? null : now + this.#duration(change) + slower,
      endedAt: null,
      status: error === null ? 'Succeeded' : canceled ? 'Canceled' : 'Failed',
      error,
      effective: effective && (error === null || fault?.kind === 'happensAnyway') && fault?.kind !== 'noEffect',
      forgotten: fault?.kind === 'forgotten',
      request,
      powerBefore: this.#state.vms[on]?.power ?? null,
      polls: 0,
    }
    this.#state.operations[operation.id] = operation
    this.#enter(operation, fault)
    this.#schedule(operation)
    return operation
  }

  /** Ends an operation now, even if a fault would keep the operation in progress. */
  finish(id: string): void {
    const operation = this.#state.operations[id]
    if (operation !== undefined && operation.endedAt === null) this.#end(operation)
  }

  close(): void {
    for (const timer of this.#timers.values()) clearTimeout(timer)
    this.#timers.clear()
  }

  #duration(change: ArmChange): number {
    const { deallocateMs, startMs, updateMs, diskMs, createMs, deleteMs } = this.#settings.delays
    const { kind } = change
    if (kind === 'createVm' || kind === 'reimageInstance') return createMs ?? updateMs
    if (kind === 'deleteVm') return (deleteMs ?? updateMs) + (change.noticeMs ?? 0)
    if (kind === 'deallocate' || kind === 'powerOff') return deallocateMs
    if (kind === 'start' || kind === 'restart') return startMs
    return kind === 'updateDisk' || kind === 'createDisk' || kind === 'deleteDisk' ? diskMs : updateMs
  }

  #schedule(operation: ArmOperation): void {
    if (operation.endsAt === null) return
    const wait = Math.max(0, operation.endsAt - Date.now())
    this.#timers.set(
      operation.id,
      setTimeout(() => this.#end(operation), wait),
    )
  }

  /** Sets the state of the VM or disk while the operation runs, for example `deallocating`. */
  #enter(operation: ArmOperation, fault: ArmFaultEffect | null): void {
    const disk = this.#state.disks[operation.on]
    const vm = this.#vmOf(operation)
    if (operation.change.kind.endsWith('Disk')) {
      if (disk !== undefined) disk.provisioningState = 'Updating'
      this.#events.changed(null)
      return
    }
    if (vm === undefined) return
    vm.operation = operation.id
    vm.failure = null
    vm.etag += 1
    const { kind } = operation.change
    vm.provisioningState = kind === 'createVm' ? 'Creating' : kind === 'deleteVm' ? 'Deleting' : 'Updating'
    if (operation.effective || (fault?.kind === 'operationFails' && kind === 'start')) {
      if (kind === 'deallocate') vm.power = 'deallocating'
      if (kind === 'powerOff') vm.power = 'stopping'
      if (kind === 'start' && vm.power !== 'running') vm.power = 'starting'
      if (kind === 'reimageInstance') vm.power = 'starting'
    }
    if (kind === 'createVm') vm.power = 'starting'
    this.#events.changed(operation.on)
  }

  #end(operation: ArmOperation): void {
    clearTimeout(this.#timers.get(operation.id))
    this.#timers.delete(operation.id)
    operation.endedAt = Date.now()
    const { disks } = this.#state
    const vm = this.#vmOf(operation)
    const disk = disks[operation.on]
    const { change } = operation
    if (change.kind.endsWith('Disk')) {
      if (disk !== undefined) disk.provisioningState = 'Succeeded'
      if (operation.effective && disk !== undefined && change.kind === 'updateDisk') disk.sizeGiB = change.sizeGiB
      if (operation.effective && change.kind === 'deleteDisk') delete disks[operation.on]
    } else if (vm !== undefined) {
      this.#settle(operation, vm)
    }
    if (operation.effective) this.#events.tookEffect(operation.request)
    this.#events.changed(change.kind.endsWith('Disk') ? null : operation.on)
    this.#events.ended(operation)
  }

  /** Returns undefined for an operation on a scale set, even if a VM has the same key as the scale set. */
  #vmOf({ change, on }: ArmOperation): ArmVm | undefined {
    return change.kind === 'scaleSet' ? undefined : this.#state.vms[on]
  }

  #settle(operation: ArmOperation, vm: ArmVm): void {
    const { change } = operation
    // While Azure deletes an instance, the end of another operation does not change the instance.
    if (vm.instance?.role === 'leaving' && change.kind !== 'deleteVm') return
    if (vm.operation === operation.id) vm.operation = null
    vm.provisioningState = operation.status === 'Failed' ? 'Failed' : 'Succeeded'
    vm.failure = operation.status === 'Failed' ? (operation.error?.code ?? null) : null
    if (operation.effective) {
      this.#carryOut(change, vm, operation)
    } else if (operation.powerBefore !== null) {
      // The operation had no effect, so restore the previous power state.
      vm.power = operation.powerBefore
    }
  }

  #carryOut(change: ArmChange, vm: ArmVm, { on, endedAt }: ArmOperation): void {
    switch (change.kind) {
      case 'deallocate':
      case 'powerOff':
        vm.power = change.kind === 'deallocate' ? 'deallocated' : 'stopped'
        vm.upSince = null
        return
      case 'createVm':
      case 'start':
      case 'restart':
        vm.power = 'running'
        vm.upSince = endedAt
        return
      case 'updateVm':
        if (change.size !== null) {
          vm.size = change.size
          // In Azure, a change of the size restarts a running VM.
          if (vm.power === 'running') vm.upSince = endedAt
        }
        if (change.placementGroup !== undefined) vm.placementGroup = change.placementGroup
        return
      case 'deleteVm':
        delete this.#state.vms[on]
        return
      case 'upgradeInstance':
      case 'reimageInstance':
      case 'updateInstance':
        changeInstance(this.#state, vm, change)
        return
      default:
        return
    }
  }
}
