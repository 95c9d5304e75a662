import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const TO_LARGE = { pools: { worker: { offering: 'large' } } }

describeRollout('a node that does not come back', { keepsWorker: true }, (bed) => {
  it('B10 is not done while it reports its old boot id', async () => {
    await bed.startCluster({ workers: 1 })
    bed.cluster.kubelets.script('w-1', { keepsBootId: true })
    await bed.startWorker()
    bed.expiresAt = /^verifyHealth.*boot id/

    expect(await bed.roll(TO_LARGE)).toMatchObject({ kind: 'failed', type: 'VerifyFailed' })
    expect(isCordoned(await bed.node('w-1'))).toBe(true)
  })

  it('K2 is marked as failed if it is not Ready with its old size either', async () => {
    await bed.startCluster({ workers: 2 })
    const { cloud, kubelets } = bed.cluster
    cloud.faults.add({ machine: 'w-1', call: 'start', offering: 'large', effect: { kind: 'capacity' }, count: null })
    cloud.onRequest({ call: 'start', machine: 'w-1' }, () => kubelets.script('w-1', { neverReady: true }))
    await bed.startWorker()
    bed.expiresAt = /^verifyHealth/

    expect(await bed.roll(TO_LARGE)).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable' })
    expect(marksOf(await bed.node('w-1'))).toContain('noderoll.io/failure')
  })
})
