import { expect, it } from 'vitest'
import type { ArmFault } from '../../../simulation/arm/arm-faults.ts'
import type { ArmError } from '../../../simulation/arm/arm-state.ts'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { expectAsFound, found, isCordoned, isReady, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const ZONAL = {
  code: 'ZonalAllocationFailed',
  message: 'Allocation failed. We do not have sufficient capacity for the requested VM size in this zone.',
  innererror: { internalErrorCode: 'AllocationFailed' },
}
const QUOTA = {
  code: 'OperationNotAllowed',
  message: 'Operation could not be completed as it results in exceeding approved standardDSv3Family Cores quota.',
}
const noRoom = (size: string, error: ArmError = ZONAL): ArmFault => ({
  ...{ vm: 'w-1', call: 'start', size, count: null },
  effect: { kind: 'operationFails', error },
})
const refuses = (status: number, code: string): ArmFault['effect'] => ({
  ...{ kind: 'answer', status, error: { code, message: `${code}, says the stand-in` } },
})

describeRollout('a rollout in which an Azure VM cannot be changed or started', { keepsWorker: true }, (bed) => {
  const azure = new AzureBed(bed)

  async function failureMark(): Promise<unknown> {
    const { metadata } = await bed.node('w-1')
    return JSON.parse(metadata.annotations?.[MARK_KEYS.failure] ?? 'null')
  }

  it.each([
    ['capacity in its zone', ZONAL],
    ['quota', QUOTA],
  ])('B19, K2 returns the VM to its old size and fails if the new size has no %s', async (_, error) => {
    await azure.startCluster({ delays: { deallocateMs: 50, startMs: 50 } })
    azure.arm.faults.add(noRoom(D4, error))
    const boot = (await bed.node('w-1')).status.nodeInfo.bootID
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      message: expect.stringContaining(error.message.slice(0, -1)),
      result: {
        failed: [{ node: 'w-1', step: 'start' }],
        leftCordoned: [],
        state: 'Running',
        done: { count: 0 },
      },
    })
    expect(azure.acts(false)).toEqual([
      ...['deallocate w-1', 'updateVm w-1', 'start w-1'],
      ...['updateVm w-1', 'start w-1'],
    ])
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'running', size: D2 })
    const node = await bed.node('w-1')
    expect(node.status.nodeInfo.bootID).not.toBe(boot)
    expect([isReady(node), marksOf(node), isCordoned(node)]).toEqual([true, [], false])
    expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
  })

  it('B19, K2 leaves the VM deallocated at its old size, with a failure mark, if neither size has capacity', async () => {
    await azure.startCluster({ workers: 3 })
    azure.arm.faults.add(noRoom(D4))
    azure.arm.faults.add(noRoom(D2))
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'CapacityUnavailable',
      result: { failed: [{ node: 'w-1', step: 'start' }], leftCordoned: [{ name: 'w-1' }], state: 'Alert' },
    })
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'deallocated', size: D2, provisioningState: 'Failed' })
    expect(await failureMark()).toMatchObject({
      step: 'start',
      reason: expect.stringContaining('ZonalAllocationFailed'),
      machine: `stopped, offering ${D2}, root disk 64 GiB`,
    })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
    expect(azure.acts(false).filter((act) => act === 'start w-1')).toHaveLength(2)
    expect(azure.acts(false).filter((act) => !act.endsWith('w-1'))).toEqual([])
  })

  it('CKS-01, B19 tries the next size of the list if the first one has no capacity', async () => {
    await azure.startCluster({ workers: 1 })
    azure.arm.faults.add(noRoom(D4))
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: [D4, 'Standard_DS2_v2'] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] }, state: 'Running' } })
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'running', size: 'Standard_DS2_v2' })
  })

  it('K1 restores the node if noderoll lacks the permission to deallocate its VM', async () => {
    await azure.startCluster()
    const before = await found(bed)
    azure.arm.faults.add({ call: 'deallocate', effect: refuses(403, 'AuthorizationFailed'), count: null })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      message: expect.stringContaining('403 AuthorizationFailed'),
      result: { failed: [{ node: 'w-1', step: 'stop' }], state: 'Running' },
    })
    expect(azure.acts(false)).toEqual(['deallocate w-1'])
    await expectAsFound(bed, before)
  })

  it('K2 leaves the node cordoned with a failure mark if its VM is deleted while it is deallocated', async () => {
    await azure.startCluster()
    azure.arm.onRequest({ call: 'updateVm' }, () => azure.arm.removeVm('w-1'), 'arrival')
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      message: expect.stringContaining('404 ResourceNotFound'),
      result: { failed: [{ node: 'w-1', step: 'resize' }], leftCordoned: [{ name: 'w-1' }], state: 'Alert' },
    })
    expect(azure.acts(false)).toEqual(['deallocate w-1', 'updateVm w-1'])
    expect(await failureMark()).toMatchObject({ step: 'resize', reason: expect.stringContaining('404') })
  })

  it('K2 returns the node to service with its old size if an Azure lock prevents the change of its disk', async () => {
    await azure.startCluster()
    azure.arm.faults.add({ call: 'updateDisk', effect: refuses(409, 'ScopeLocked'), count: null })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4, rootDiskGiB: 128 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      result: { failed: [{ node: 'w-1', step: 'resize' }], leftCordoned: [], state: 'Running' },
    })
    expect(azure.arm.vm('w-1')).toMatchObject({ power: 'running', size: D2 })
    expect(marksOf(await bed.node('w-1'))).toEqual([])
  })
})
