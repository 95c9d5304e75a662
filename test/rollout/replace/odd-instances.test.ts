import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const SHORT = { machineTimeout: '5s', verify: { timeout: '1s', settle: 0 } }

describeRollout('instances in unusual states', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const untilNodes = (count: number) =>
    waitUntil(async () => (await bed.nodes()).length === count, { for: 'the new node' })
  const evict = (name: string) => azure.arm.change(name, (vm) => Object.assign(vm, { power: 'deallocated' }))

  it('VMSS-03, VMSS-05 adds one spare for an instance that Azure is updating, also without an etag', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    azure.arm.vm('workers_0').provisioningState = 'Updating'
    azure.arm.onRequest({ call: 'getScaleSet' }, ({ answerBody }) => {
      delete (answerBody as { etag?: string }).etag
    })
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      azure.arm.vm('workers_0').provisioningState = 'Succeeded'
    })
    await bed.startWorker()

    await azure.roll({ pools: { worker: {} } })

    expect(azure.acts()).toEqual(['updateScaleSet workers', 'deleteInstances workers_0'])
    expect(azure.capacity()).toBe(1)
  })

  it('VMSS-06, VMSS-08 keeps and names a new instance whose node lacks the providerID and the label of the pool', async () => {
    const labels = { pool: 'a' }
    await azure.startScaleSets(
      { workers: { capacity: 1, node: { cluster: CLUSTER, labels } } },
      { delays: { createMs: 100 } },
    )
    useNewImage(azure)
    const set = azure.arm.scaleSets.get('workers')
    Object.assign(set, { node: { ...set.node, labels: {} } })
    azure.arm.onRequest({ call: 'updateScaleSet' }, async () => {
      Object.assign(azure.arm.machine('workers_1'), { providerId: undefined })
      await untilNodes(set.capacity)
    })
    await bed.startWorker()

    const end = JSON.stringify(await azure.roll({ pools: { worker: { select: { labels } } }, ...SHORT }))

    expect(end).toContain('noderoll added workers000001')
    expect(azure.deletions()).toEqual([])
    expect(JSON.parse(String((await bed.record())?.groups))).toMatchObject({ workers: { wanted: 1, capacity: 2 } })
  })

  it('VMSS-03 does not wait for an up-to-date instance that was stopped before the rollout', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    // A Node that joined seconds before the rollout would count as one that the rollout has added.
    azure.arm.scaleSets.change('workers', { capacity: 2 })
    bed.cluster.kubelets.script('workers000001', { doesNotRegister: true })
    azure.arm.finishOperations()
    evict('workers_1')
    await bed.startWorker()

    await azure.roll({ pools: { worker: {} } })

    expect(azure.acts()).toEqual(['updateScaleSet workers', 'deleteInstances workers_0'])
  })

  it('VMSS-03 stops at once and names the spare if Azure evicts it', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    azure.arm.onRequest({ call: 'updateScaleSet' }, () => {
      azure.arm.finishOperations()
      evict('workers_1')
    })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ type: 'MachineFailed', message: expect.stringContaining('workers000001 was stopped') })
    expect(azure.machines()).toContain('workers/0')
  })
})
