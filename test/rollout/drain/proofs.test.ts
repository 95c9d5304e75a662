import { expect, it } from 'vitest'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { makeChangeBad } from '../../support/open-change/bad-change.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { addBudget, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('the proof of a new pod on a spare', {}, (bed) => {
  it('keeps the other pods of a budget on their old instance if the first one crashes after Ready', async () => {
    const azure = new ScaleSetBed(bed)
    await azure.startScaleSets({ workers: { capacity: 1 } })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { replicas: 3, on: {} })
    await addBudget(bed.kube.api, 'web', 2, 3)
    await bed.startWorker()
    makeChangeBad(bed, ({ name }) => name !== 'workers000000', { crashingApps: { web: 3_000 } })

    const before = (await podsOf(bed.kube.api, 'web')).map(({ metadata }) => metadata.uid)
    const limits = { workloads: { timeout: '4m' }, drain: { timeout: '36s' } }
    const end = await azure.roll({ pools: { worker: { imageVersion: '13.2.0' } }, ...limits })

    const kept = (await podsOf(bed.kube.api, 'web')).filter(({ metadata }) => before.includes(metadata.uid))
    expect([outcomeOf(end), kept.length], sayEnd(end)).toEqual(['WorkloadsUnhealthy', 2])
  })
})
