import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a replacement of instances beside an autoscaler', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('VMSS-05 protects the new instances and the one that it drains from scale-in, until the end of the rollout', async () => {
    bed.breaksOnPurpose(['workers000002', 'workers000003'], 'another client lowers the capacity')
    await azure.startScaleSets({ workers: { capacity: 4 } })
    useNewImage(azure)
    await bed.startWorker()
    const seen: string[][] = []
    bed.beforeStep = async (activity) => {
      if (activity !== 'drainNode') return
      azure.arm.finishOperations()
      seen.push(azure.protectedMachines())
      // Another client lowers the capacity. Azure then deletes the two unprotected instances, which noderoll has not
      // drained yet.
      if (seen.length === 2) azure.arm.scaleSets.change('workers', { capacity: azure.capacity() - 2 })
    }

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
    expect(seen).toEqual([
      ['workers/0', 'workers/4'],
      ['workers/1', 'workers/4', 'workers/5'],
    ])
    expect([azure.capacity(), azure.machines()]).toEqual([3, ['workers/4', 'workers/5', 'workers/6']])
    expect(azure.protectedMachines()).toEqual([])
  })

  it('VMSS-05 ends the protection that a terminated rollout has left, although another client has changed the capacity', async () => {
    await azure.startScaleSets({ workers: { capacity: 3 } })
    await bed.startWorker()
    await azure.roll({ pools: { worker: {} } })
    for (const { instance } of azure.arm.scaleSets.instances('workers'))
      instance.protection = { protectFromScaleIn: true, protectFromScaleSetActions: false }
    // An administrator had protected workers/0 before the terminated rollout.
    const stored = {
      wanted: 2,
      capacity: 2,
      writes: [],
      removing: [],
      machines: ['workers/0'],
      protected: ['workers/0'],
    }
    const path = '/api/v1/namespaces/kube-system/configmaps/noderoll'
    await bed.kube.api.ok('PATCH', path, { data: { groups: JSON.stringify({ workers: stored }) } })

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    expect([azure.capacity(), azure.protectedMachines()]).toEqual([3, ['workers/0']])
  })
})
