import { expect, it } from 'vitest'
import { D2, D4 } from '../../support/azure/azure-bed.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { warningsOf, withSentences } from '../../support/plan-sentences.ts'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf, stopped } from '../../support/rollout/jobs.ts'
import { makeNotReady, storedSettings } from '../../support/rollout/story-world.ts'

describeRollout('an undo', { keepsWorker: true }, (bed) => {
  it('rolls back the nodes that the change has broken, and names the disks that stay larger', async () => {
    const { cloud, kubelets } = await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    const pools = { worker: { offering: 'large', rootDiskGiB: 80 } }
    await bed.roll({ pools, limit: 1 })
    await bed.roll({ pools, nodes: ['w-3'] })
    await makeNotReady(bed, 'w-1', 'w-3')
    bed.beforeStep = async (step, { node }) => {
      if (step === 'startMachine') kubelets.script(node?.machineName ?? '', { neverReady: false })
    }

    const plan = await planOf(bed, bed.spec({ pools, undo: true }))
    const end = await bed.roll({ pools, undo: true })
    const again = await bed.roll({ pools, undo: true })

    expect(warningsOf(plan)).toEqual([
      'cannot undo in pool worker: root disks cannot shrink from 80 GiB',
      expect.stringMatching(/^the spec still holds .*; set pools.worker.offering to small$/),
    ])
    expect(end).toMatchObject({ result: { warnings: expect.arrayContaining([warningsOf(plan)[1]]) } })
    expect([end, again]).toMatchObject([2, 0].map((count) => ({ result: { state: 'Running', done: { count } } })))
    expect(stopped(bed)).toEqual(['w-1', 'w-3', 'w-1', 'w-3'])
    expect(['w-1', 'w-2', 'w-3'].map((name) => cloud.machine(name).offering)).toEqual(['small', 'small', 'small'])
    expect((await storedSettings(bed)).worker).toMatchObject({ offerings: ['small'], rootDiskGiB: null })
  })

  it('restores the model of a scale set, and removes only the instance that failed', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()
    const pools = { worker: { offering: D4, imageVersion: '13.2.0' } }
    bed.beforeStep = async (step, { node }) => {
      const taints = [{ key: 'broken', effect: 'NoSchedule' }]
      if (step === 'verifyHealth') await patchNode(bed, node?.node ?? '', { spec: { taints } })
    }
    bed.expiresAt = /^verifyHealth.*broken/
    expect(await azure.roll({ pools })).toMatchObject({ type: 'VerifyFailed' })
    bed.beforeStep = null

    const plan = await planOf(bed, azure.spec({ pools, undo: true }))
    const edited = await planOf(
      bed,
      azure.spec({ pools: { worker: { offering: [D4, D2], imageVersion: '13.0.1' } }, undo: true }),
    )
    const end = await azure.roll({ pools, undo: true })

    expect(warningsOf(plan)).toEqual([
      expect.stringContaining(`offering to ${D2}, and pools.worker.imageVersion to 13.0.1`),
    ])
    expect(withSentences(edited)).toMatchObject({ nodeCount: 1, refusals: [], warnings: [] })
    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', pools: [{ outOfDate: 0 }] } })
    expect(azure.arm.scaleSets.get('workers')).toMatchObject({ size: D2, capacity: 2 })
    expect(azure.machines()).toEqual(['workers/0', 'workers/1'])
  })
})
