import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { NodeJob } from '../../../src/api/activities.ts'
import type { AzureVmMachines } from '../../../src/providers/azure-vm/machines.ts'
import { jobFor, runner, worldOf } from '../../support/azure/saga.ts'
import { addVm, machinesOn, startArm } from '../../support/azure/stand-in.ts'
import { signal, theMachine } from '../machines-contract.ts'

const D2 = 'Standard_D2s_v3'
const D4 = 'Standard_D4s_v3'
const NO_ROOM = {
  kind: 'operationFails',
  error: { code: 'AllocationFailed', message: 'no room for this size' },
} as const

describe('rolling an Azure VM back to its old size', () => {
  let arm: ArmCloud
  let machines: AzureVmMachines
  let job: NodeJob
  let run: ReturnType<typeof runner>

  beforeEach(async () => {
    arm = await startArm()
    addVm(arm, 'w-1', { size: D2, power: 'deallocated' })
    machines = machinesOn(arm)
    job = jobFor(await theMachine(machines, 'w-1'), {
      ...{ offerings: [D4], rootDiskGiB: null, affinityGroups: null },
    })
    arm.change('w-1', (vm) => {
      vm.size = D4
    })
    run = runner(worldOf(machines))
  })
  afterEach(() => arm.close())

  /** Starts the VM. The start is still in progress when the restore step reads the VM. */
  async function startUnderWay(): Promise<void> {
    arm.settings.delays.startMs = 3_600_000
    await machines.start('w-1', signal())
    arm.settings.delays.startMs = 0
  }

  async function restore(): Promise<unknown> {
    const off = arm.onRequest({ call: 'getVm' }, () => {
      off()
      setTimeout(() => arm.finishOperations())
    })
    return run('restoreMachine', job)
  }

  it('B19, K2 waits until a pending start with the new size fails, then restores the old size', async () => {
    arm.faults.add({ call: 'start', size: D4, count: null, effect: NO_ROOM })
    await startUnderWay()
    expect(await theMachine(machines, 'w-1')).toMatchObject({ power: 'starting', offering: D4 })

    expect(await restore()).toEqual({ kind: 'running', wasDown: true })

    expect(arm.vm('w-1')).toMatchObject({ power: 'running', size: D2 })
    expect(arm.log.acts(false)).toEqual(['start w-1', 'updateVm w-1', 'start w-1'])
  })

  it('K2 keeps the new size if a pending start with that size succeeds', async () => {
    await startUnderWay()

    expect(await restore()).toEqual({ kind: 'running', wasDown: true })

    expect(arm.vm('w-1')).toMatchObject({ power: 'running', size: D4 })
    expect(arm.log.acts(false)).toEqual(['start w-1'])
  })

  it('B19, K2 restores the old size again if another client changed it before the start failed', async () => {
    arm.faults.add({ call: 'start', count: 1, effect: NO_ROOM })
    const stop = arm.onRequest(
      { call: 'start' },
      () => {
        stop()
        arm.change('w-1', (vm) => {
          vm.size = D4
        })
      },
      'arrival',
    )

    expect(await run('restoreMachine', job)).toEqual({ kind: 'running', wasDown: true })

    expect(arm.vm('w-1')).toMatchObject({ power: 'running', size: D2 })
    expect(arm.log.acts(false)).toEqual(['updateVm w-1', 'start w-1', 'updateVm w-1', 'start w-1'])
  })

  it('B19, K2 does not retry the start if Azure has no capacity for the old size', async () => {
    arm.faults.add({ call: 'start', count: null, effect: NO_ROOM })

    expect(await run('restoreMachine', job)).toMatchObject({ kind: 'noCapacity', wasDown: true })

    expect(arm.log.acts(false)).toEqual(['updateVm w-1', 'start w-1'])
  })
})
