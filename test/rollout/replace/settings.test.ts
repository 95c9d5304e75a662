import { expect, it } from 'vitest'
import { D4 } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('the settings of a pool whose machines noderoll replaces', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('VMSS-01 writes the size, the disk and the image of the spec to the model, and replaces all instances', async () => {
    await azure.startScaleSets()
    await bed.startWorker()
    const worker = { offering: D4, rootDiskGiB: 128, imageVersion: '13.2.0' }

    const plan = await bed.endOf(await bed.startType('planRollout', azure.spec({ pools: { worker } })))
    const planned = azure.acts(false)
    const end = await azure.roll({ pools: { worker } })

    expect(plan).toMatchObject({ kind: 'completed', result: { nodeCount: 3, refusals: [] } })
    expect(planned).toEqual([])
    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(azure.capacity()).toBe(3)
    expect(azure.arm.scaleSets.instances('workers').map(({ size, instance }) => [size, instance.imageVersion])).toEqual(
      [0, 1, 2].map(() => [D4, '13.2.0']),
    )
  })

  it('VMSS-01 writes only the model if the spec contains "rollout: false"', async () => {
    await azure.startScaleSets()
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } }, rollout: false })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'stored', pools: [{ outOfDate: 3 }] } })
    expect(azure.arm.scaleSets.get('workers').size).toBe(D4)
    expect(azure.machines()).toEqual(['workers/0', 'workers/1', 'workers/2'])
  })

  it('VMSS-01 refuses settings that a scale set cannot have', async () => {
    await azure.startScaleSets()
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: 'Standard_Z9', affinityGroups: ['near'] } } })

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toMatchObject({ message: expect.stringMatching(/affinityGroups.*there is no VM size Standard_Z9/) })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-07 refuses a scale set whose instances Azure restarts itself', async () => {
    await azure.startScaleSets({ workers: { upgradePolicy: 'Automatic' } })
    useNewImage(azure)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('set upgradePolicy.mode to Manual'),
    })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-02 refuses limits that both allow no machine', async () => {
    await azure.startScaleSets()
    await bed.startWorker()

    const none = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 0 } } })
    const rounded = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: '10%' } } })

    expect(none).toMatchObject({ kind: 'failed', type: 'InvalidSpec' })
    expect(rounded).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('maxSurge (0) and maxUnavailable (10%) both allow 0 machines'),
    })
    expect(azure.acts(false)).toEqual([])
  })

  it('VMSS-02 refuses maxSurge for machines that noderoll restarts', async () => {
    await bed.startCluster()
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { maxSurge: 1 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('pools.worker.maxSurge: is only for machines that noderoll replaces'),
    })
  })

  it('VMSS-01 rolls a pool again after its model got another size and disk', async () => {
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await bed.startWorker()
    const first = await azure.roll({ pools: { worker: {} } })
    azure.arm.scaleSets.change('workers', { size: D4, osDiskGiB: 32 })

    const end = await azure.roll({ pools: { worker: {} } })

    expect(first).toMatchObject({ kind: 'completed', result: { done: { count: 0 } } })
    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 }, state: 'Running' } })
    expect(azure.machines()).toEqual(['workers/1'])
  })

  it('VMSS-01 plans the replacement and explains it with the model of the scale set', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    await bed.startWorker()

    const plan = await bed.endOf(await bed.startType('planRollout', azure.spec({ pools: { worker: {} } })))

    expect(plan).toMatchObject({
      kind: 'completed',
      result: {
        nodeCount: 3,
        refusals: [],
        order: [{ pool: 'worker', atOnce: 1 }],
        pools: [{ why: [expect.stringContaining('the model of the scale set changes image 13.0.1 → 13.1.0')] }],
      },
    })
    expect(azure.acts(false)).toEqual([])
  })

  it('B22 names an instance without a Node, and changes nothing', async () => {
    await azure.startScaleSets()
    useNewImage(azure)
    const [first = ''] = azure.nodeNames()
    bed.cluster.kubelets.script(first, { doesNotRegister: true })
    await bed.kube.api.ok('DELETE', `/api/v1/nodes/${first}`)
    await bed.startWorker()
    bed.expiresAt = /^checkSettings.*has no Node/

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining(`machine ${first} has no Node in the cluster`),
    })
    expect(azure.acts(false)).toEqual([])
  })
})
