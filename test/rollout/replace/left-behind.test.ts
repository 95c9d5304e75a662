import { expect, it } from 'vitest'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { serving } from '../../support/rollout/workloads.ts'
import { startOldPool } from '../../support/strategies/strategy-bed.ts'

describeRollout('a pod that keeps returning to its old machine', {}, (bed) => {
  it('runs again before the replacement is done', async () => {
    const pool = await startOldPool(bed, 'replace without surge', 2)
    const preferred = (await bed.nodes())[0]?.metadata.name ?? ''
    await runWorkload(bed.kube.api, 'Deployment', 'web', {
      on: {},
      preferred,
      tolerations: [{ operator: 'Exists' }],
      graceSeconds: 1,
    })
    await bed.startWorker()

    // Kubernetes removes the pods of a deleted Node after 40 s. A workload may be down for 30 % of this time limit.
    const end = await bed.endOf(await bed.start(pool.spec(1, { workloads: { timeout: '5m' }, limit: 1 })))

    expect([outcomeOf(end), (await serving(bed.kube.api, 'web')).length], sayEnd(end)).toEqual(['done', 1])
  })
})
