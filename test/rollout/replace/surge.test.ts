import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('the replacement of scale set instances', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  async function expectClean(count: number): Promise<void> {
    const nodes = await bed.nodes()
    expect(nodes.map((node) => [marksOf(node), isCordoned(node), isReady(node)])).toEqual(
      Array.from({ length: count }, () => [[], false, true]),
    )
    expect([azure.capacity(), azure.machines().length]).toEqual([count, count])
    expect((await bed.record())?.groups).toBeUndefined()
    expect(await bed.leaseHolder()).toBeNull()
  }

  it('VMSS-01, VMSS-03, VMSS-05, VMSS-06 adds an instance before it drains and deletes an old one', async () => {
    await azure.startScaleSets()
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 3 })
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 }, state: 'Running' } })
    const names = (await bed.nodes()).map(({ metadata }) => metadata.name)
    expect(end).toMatchObject({ result: { deleted: { count: 3 }, added: { count: 3, names } } })
    expect(azure.capacitiesSet()).toEqual([4, 4, 4])
    expect(azure.machines()).toEqual(['workers/3', 'workers/4', 'workers/5'])
    expect(azure.deletions().map(({ machine, wasCordoned, pods }) => ({ machine, wasCordoned, pods }))).toEqual(
      ['workers/0', 'workers/1', 'workers/2'].map((machine) => ({ machine, wasCordoned: true, pods: [] })),
    )
    await expectClean(3)
  })

  it('VMSS-02 first deletes an old instance if maxSurge is 0, and waits for its replacement', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 }, state: 'Running' } })
    expect(azure.capacitiesSet()).toEqual([3, 3, 3])
    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/0', 'workers/1', 'workers/2'])
    await expectClean(3)
  })

  it('VMSS-02 replaces five instances with two additional ones at the same time', async () => {
    await azure.startScaleSets({ workers: { capacity: 5 } })
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: '25%' } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 5 }, state: 'Running' } })
    expect(Math.max(...(azure.capacitiesSet() as number[]))).toBe(7)
    expect(azure.deletions()).toHaveLength(5)
    await expectClean(5)
  })

  it('VMSS-05 keeps an instance that another client adds during the rollout', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    await bed.startWorker()
    const unsubscribe = azure.arm.onRequest({ call: 'deleteInstances' }, async () => {
      unsubscribe()
      azure.arm.scaleSets.change('workers', { capacity: azure.capacity() + 1 })
    })

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 }, state: 'Running' } })
    await expectClean(4)
  })
})
