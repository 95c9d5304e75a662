import { expect, it } from 'vitest'
import type { ArmFaultEffect } from '../../../simulation/arm/arm-faults.ts'
import { D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

const SECOND = 'Standard_DS2_v2'
const error = { code: 'AllocationFailed', message: 'We do not have sufficient capacity.' }
const FAILS: ArmFaultEffect = { kind: 'operationFails', error }

describeRollout('a list of sizes for a scale set', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const sizes = () => azure.arm.scaleSets.instances('workers').map(({ size }) => size)

  it('VMSS-11 uses the next size if the first runs out, and keeps the instances that have the first', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    azure.arm.onRequest({ call: 'deleteInstances' }, () =>
      azure.arm.faults.add({ call: 'updateScaleSet', size: D4, count: null, effect: FAILS }),
    )
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: [D4, SECOND] } } })

    expect(end).toMatchObject({ result: { done: { count: 2 }, state: 'Running', pools: [{ outOfDate: 0 }] } })
    expect([sizes(), azure.capacity()]).toEqual([[D4, SECOND], 2])
  })

  it('VMSS-04 uses the next size in place if the instance does not start with the first', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    azure.arm.faults.add({ call: 'startInstances', size: D4, count: null, effect: FAILS })
    await bed.startWorker()

    const machines = { ...azure.spec().machines, inPlace: 'update' }
    const end = await azure.roll({ machines, pools: { worker: { offering: [D4, SECOND] } } })

    expect(end).toMatchObject({ result: { done: { count: 1 }, state: 'Running' } })
    expect(sizes()).toEqual([SECOND])
  })

  it.each<[string, ArmFaultEffect]>([
    ['Azure refuses the request', { kind: 'answer', status: 409, error }],
    ['only the instances show the failure', FAILS],
  ])('VMSS-11 uses the next size for several spares if %s', async (_, effect) => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    azure.arm.scaleSets.change('workers', { size: D4 })
    azure.arm.faults.add({ call: 'updateScaleSet', size: D4, count: null, effect })
    azure.arm.onRequest({ call: 'operation' }, ({ answerBody }) => {
      Object.assign(answerBody as object, { status: 'Canceled', error: { code: 'OperationPreempted' } })
    })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: [D4, SECOND], maxSurge: 2 } } })

    expect(end).toMatchObject({ result: { done: { count: 2 }, state: 'Running' } })
    expect([sizes(), azure.capacity()]).toEqual([[SECOND, SECOND], 2])
  })
})
