import { expect, it } from 'vitest'
import { AzureBed } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { bootIds, stopped } from '../../support/rollout/jobs.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { storedSettings } from '../../support/rollout/story-world.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'

const REBOOT = { pools: { worker: {} }, reboot: true }
const DONE = { kind: 'completed', result: { outcome: 'done', state: 'Running' } }

describeRollout('a reboot', { keepsWorker: true }, (bed) => {
  it('continues after a cancel without a second reboot, and begins again after a success', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const spec = { pools: { worker: { offering: 'large' } }, reboot: true }
    beforeNth(bed, 'startMachine', 1, () =>
      bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`).signal('cancel'),
    )

    const ends = [await bed.roll(spec), await bed.roll(spec), await bed.roll(spec)]

    expect(ends).toMatchObject([{ result: { outcome: 'cancelled', pools: [{ outOfDate: 1 }] } }, DONE, DONE])
    expect(bed.acts()).toEqual(['w-1', 'w-2', 'w-1', 'w-2'].flatMap((name) => [`stop ${name}`, `start ${name}`]))
    expect((await storedSettings(bed)).worker?.offerings).toEqual(['small'])
    expect(await bed.record()).not.toHaveProperty('reboot')
  })

  it('CKS-09 takes the limit of this one rollout for a stored pool that the spec does not name', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    await bed.roll({ pools: { worker: {} }, rollout: false })

    const plan = await bed.startType('planRollout', {
      ...bed.target(),
      rollout: true,
      reboot: true,
      verify: { testPod: false },
      overrideMaxUnavailable: 2,
    })

    expect(await plan.result()).toMatchObject({ refusals: [], order: [{ pool: 'worker', atOnce: 2, nodeCount: 3 }] })
  })

  it('begins again after two parts that have covered all nodes', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()

    for (const part of [{ limit: 1 }, { skipNodes: ['w-1'] }, {}]) await bed.roll({ ...REBOOT, ...part })

    expect(stopped(bed)).toEqual(['w-1', 'w-2', 'w-1', 'w-2'])
  })

  it('reboots etcd machines without a Node once', async () => {
    await bed.startCluster({ workers: 1, etcd: 3 })
    await bed.startWorker()

    const end = await bed.roll({ pools: { etcd: { select: { machines: ['e-1', 'e-2', 'e-3'] } } }, reboot: true })

    expect(end).toMatchObject(DONE)
    expect(stopped(bed).sort()).toEqual(['e-1', 'e-2', 'e-3'])
  })

  it.each([
    ['azure-vm', AzureBed],
    ['cloudstack', CloudStackBed],
  ])('gives a node of %s a new boot id', async (_, Provider) => {
    const provider = new Provider(bed)
    await provider.startCluster({ workers: 1 })
    await bed.startWorker()
    const before = await bootIds(bed)

    expect(await provider.roll(REBOOT)).toMatchObject(DONE)
    expect(await bootIds(bed)).not.toEqual(before)
  })

  it('keeps the instance of a scale set and its old image', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(azure)
    await bed.startWorker()
    const before = await bootIds(bed)

    const end = await azure.roll(REBOOT)

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', pools: [{ outOfDate: 1 }] } })
    expect(azure.machines()).toEqual(['workers/0'])
    expect(await bootIds(bed)).not.toEqual(before)
  })

  it('replaces each instance of a scale set once, also in two parts', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 2 } })
    await bed.startWorker()

    expect(await azure.roll({ ...REBOOT, reboot: 'replace', limit: 1 })).toMatchObject(DONE)
    expect(azure.deletions()).toHaveLength(1)
    expect(await azure.roll({ ...REBOOT, reboot: 'replace' })).toMatchObject(DONE)

    expect(azure.deletions().map(({ machine }) => machine)).toEqual(['workers/0', 'workers/1'])
    expect(azure.capacity()).toBe(2)
  })
})
