import { expect, it } from 'vitest'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('a rolling upgrade that Azure begins during a drain', {}, (bed) => {
  const azure = new ScaleSetBed(bed)

  it('CKS-02, K1 ends the rollout before the deletion, and the node returns to service', async () => {
    await azure.startScaleSets({ workers: { capacity: 2 } })
    useNewImage(azure)
    bed.beforeStep = async (step) => {
      if (step === 'removeMachine') azure.arm.scaleSets.get('workers').rollingUpgrade = 'RollingForward'
    }
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { maxSurge: 0, maxUnavailable: 1 } } })

    expect(end).toMatchObject({ type: 'PreflightFailed', message: expect.stringContaining('rolling upgrade') })
    expect(azure.deletions()).toEqual([])
    expect((await bed.nodes()).filter(isCordoned)).toEqual([])
  })
})
