import { expect, it } from 'vitest'
import { planText } from '../../../src/cli/output/plan-text.ts'
import { NODES } from '../../support/kubernetes/bed.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'

describeRollout('the plan for MicroK8s', {}, (bed) => {
  it('names the control nodes that it takes down, and refuses nothing', async () => {
    await bed.startCluster({ control: 0, workers: 4 })
    const labels = { 'node.kubernetes.io/microk8s-controlplane': 'microk8s-controlplane' }
    for (const name of ['w-1', 'w-2', 'w-3'])
      await bed.kube.api.ok('PATCH', `${NODES}/${name}`, { metadata: { labels } })
    await bed.startWorker()

    const plan = await planOf(bed, bed.spec({ pools: { worker: { offering: 'large' } }, skipNodes: ['w-3'] }))

    expect(planText(plan)).toContain('control nodes of MicroK8s (w-1, w-2), and does not check their quorum')
    expect(plan).toMatchObject({ refusals: [], predictedFailures: [] })
  })
})
