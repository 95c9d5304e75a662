import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addBudget, addStuckBudget, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout after a terminated replacement', {}, (bed) => {
  const azure = new ScaleSetBed(bed)
  const WORKER = { pools: { worker: {} } }

  async function expectReplaced(): Promise<void> {
    expect([azure.capacity(), azure.machines()]).toEqual([3, ['workers/3', 'workers/4', 'workers/5']])
    expect((await bed.nodes()).map((node) => [marksOf(node), isCordoned(node)])).toEqual(
      Array.from({ length: 3 }, () => [[], false]),
    )
    expect((await bed.record())?.groups).toBeUndefined()
  }

  it('CKS-22, VMSS-05 finishes the replacement although the first rollout was terminated during a deletion', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    const workflowId = `cluster-rollout/${CLUSTER}`
    const worker = await bed.startWorkerProcess()
    const deleting = new Promise<void>((resolve) => {
      const unsubscribe = azure.arm.onRequest({ call: 'deleteInstances' }, async () => {
        unsubscribe()
        worker.kill()
        resolve()
      })
    })
    await bed.start(azure.spec(WORKER))
    await deleting
    await bed.client.workflow.getHandle(workflowId).terminate()
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    await expectReplaced()
  })

  it('CKS-22, VMSS-05 uses the spare and the cordoned node that a terminated rollout has left', async () => {
    await azure.startScaleSets()
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: first })
    await addStuckBudget(bed.kube.api, 'held', 1)
    useNewImage(azure)
    const worker = await bed.startWorkerProcess()
    const handle = await bed.start(azure.spec(WORKER))
    await waitUntil(async () => isCordoned(await bed.node(first)), { for: 'the cordon' })
    worker.kill()
    await handle.terminate()
    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/held')
    await bed.kube.api.ok('DELETE', '/apis/apps/v1/namespaces/default/deployments/held')
    await bed.startWorker()

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 3 }, state: 'Running' } })
    expect(azure.capacitiesSet()).toEqual([4, 4, 4])
    await expectReplaced()
  })

  it('VMSS-05 keeps the capacity that another client has set after a terminated rollout', async () => {
    await azure.startScaleSets({ workers: { capacity: 5 } })
    await bed.startWorker()
    await azure.roll(WORKER)
    // Simulate a terminated rollout that had added a spare instance, and was about to delete workers/0.
    const workers = { wanted: 3, capacity: 4, writes: [], removing: ['workers/0'], machines: azure.machines() }
    const path = '/api/v1/namespaces/kube-system/configmaps/noderoll'
    await bed.kube.api.ok('PATCH', path, { data: { groups: JSON.stringify({ workers }) } })
    useNewImage(azure)

    const end = await azure.roll(WORKER)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 5 }, state: 'Running' } })
    expect(azure.capacitiesSet()).toEqual([6, 6, 6, 6, 6])
    expect([azure.capacity(), azure.machines().length]).toEqual([5, 5])
  })

  it('VMSS-08 keeps a node in quarantine together with its spare, and replaces the other instances', async () => {
    await azure.startScaleSets()
    const [first = ''] = azure.nodeNames()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: {}, preferred: first })
    await addBudget(bed.kube.api, 'held', 1)
    useNewImage(azure)
    await bed.startWorker()

    const drain = { timeout: '3s', onBlocked: 'quarantine' as const }
    const end = await azure.roll({ pools: { worker: { maxSurge: 2 } }, drain })

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked', result: { done: { count: 2 } } })
    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/1', 'workers/2'])
    expect(isCordoned(await bed.node(first))).toBe(true)
    expect([azure.capacity(), azure.machines().length]).toEqual([4, 4])
  })
})
