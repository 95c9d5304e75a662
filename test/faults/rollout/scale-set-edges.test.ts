import { expect, it } from 'vitest'
import { pauseSignal, resumeSignal } from '../../../src/api/messages.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a replacement under difficult conditions', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const WORKER = { pools: { worker: {} } }

  async function expectReplaced(count: number): Promise<void> {
    expect([azure.capacity(), azure.machines().length]).toEqual([count, count])
    expect(azure.machines().every((id) => Number(id.split('/')[1]) >= count)).toBe(true)
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(
      Array.from({ length: count }, () => [[], false]),
    )
    expect((await bed.record())?.groups).toBeUndefined()
  }

  it('VMSS-02 replaces the other instances while the drain of one node is blocked', async () => {
    await azure.startScaleSets({ workers: { capacity: 5 } })
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: first })
    await addStuckBudget(bed.kube.api, 'held', 1)
    useNewImage(azure)
    await bed.startWorker()

    const limits = { drain: { timeout: '100s' }, batchTimeout: '120s' }
    const handle = await bed.start(azure.spec({ pools: { worker: { maxSurge: 2 } }, ...limits }))
    await waitUntil(() => azure.deletions().length === 4, { for: 'the deletion of the other instances' })
    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/held')
    await bed.kube.api.ok('DELETE', '/apis/apps/v1/namespaces/default/deployments/held')

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 5 } } })
    expect(Math.max(...(azure.capacitiesSet() as number[]))).toBe(7)
    await expectReplaced(5)
  })

  it('VMSS-05 uses the instance that an autoscaler creates after each deletion', async () => {
    await azure.startScaleSets()
    azure.arm.scaleSets.get('workers').autoscale = 3
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(azure.capacitiesSet()).toEqual([])
    await expectReplaced(3)
  })

  it('VMSS-05 restores the capacity although Azure reports the old one for a second after each deletion', async () => {
    await azure.startScaleSets(undefined, { delays: { capacityLagMs: 1_000, createMs: 200, deleteMs: 200 } })
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(Math.max(...(azure.capacitiesSet() as number[]))).toBe(4)
    await expectReplaced(3)
  })

  it('K1 restores the old node if Azure refuses the deletion', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    const error = { code: 'ScopeLocked', message: 'The scope cannot perform delete operation, because it is locked.' }
    azure.arm.faults.add({ call: 'deleteInstances', count: null, effect: { kind: 'answer', status: 409, error } })
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'failed', result: { done: { count: 0 }, failed: [{ step: 'removeMachine' }] } })
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(
      Array.from({ length: 4 }, () => [[], false]),
    )
  })

  it('CKS-20 changes no node while the rollout is paused, and continues with the instance that it has added', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    const handle = bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`)
    const unsubscribe = azure.arm.onRequest({ call: 'updateScaleSet' }, async () => {
      unsubscribe()
      await handle.signal(pauseSignal)
    })
    await bed.startWorker()

    const started = await bed.start(azure.spec(WORKER))
    await waitUntil(async () => ((await handle.query('progress')) as { phase: string }).phase === 'paused', {
      for: 'the pause',
    })
    const deletedBefore = azure.deletions().length
    const cordoned = (await bed.nodes()).filter(isCordoned)
    await handle.signal(resumeSignal)

    expect(await bed.endOf(started)).toMatchObject({ kind: 'completed', result: { done: { count: 3 } } })
    expect([deletedBefore, cordoned]).toEqual([0, []])
    expect(azure.capacitiesSet()).toEqual([4, 4, 4])
    await expectReplaced(3)
  })
})
