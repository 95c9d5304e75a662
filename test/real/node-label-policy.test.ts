import { expect, it } from 'vitest'
import { addPolicy } from '../support/kubernetes/admission-policy.ts'
import { sayEnd } from '../support/open-change/ends.ts'
import { addBalancedService, EXCLUDED, provisionBalancer } from '../support/rollout/balanced-service.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { allowDrain, drainSpec, nodesOf } from '../support/rollout/drain-shell.ts'
import { place } from '../support/rollout/placed-pods.ts'

describeRollout('a policy against new labels on nodes, as on AKS', {}, (bed) => {
  it('does not stop the drain of a node behind a load balancer, whose result names it', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    await Promise.all([bed.startWorker(), allowDrain(bed)])
    await place(bed, 'web', { on: ['w-1', 'w-2'], startMs: 0 })
    await addBalancedService(api, 'web', 'Local')
    await provisionBalancer(api, 'web')
    const expression = `!('${EXCLUDED}' in object.metadata.labels)`
    await addPolicy(api, { name: 'labels', operation: 'UPDATE', expression, message: 'no new labels' }, 'nodes')

    const end = await bed.endOf(await bed.start(drainSpec(bed, { names: ['w-1'] })))

    const warnings = expect.arrayContaining([expect.stringContaining('no new labels')])
    expect(end, sayEnd(end)).toMatchObject({ result: { outcome: 'done', warnings } })
    expect(await nodesOf(bed, 'web')).toEqual(['w-2', 'w-2'])
  })
})
