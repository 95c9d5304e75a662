import { expect, it } from 'vitest'
import { addBalancedService, isExcluded } from '../../support/rollout/balanced-service.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { controller } from '../../support/rollout/tied-pods.ts'
import { BED, Living, RESIZE } from '../living/living.ts'

describeRollout('two nodes behind a load balancer', BED, (bed) => {
  const ops = new Living(bed)

  it('the second one leaves only when the first has been back for 10 s', async () => {
    await ops.start(2)
    await ops.workload('Deployment', 'web', 2)
    await addBalancedService(ops.api, 'web', 'Cluster')
    const outAtMs: Record<string, number[]> = { 'w-1': [], 'w-2': [] }
    controller(async () => {
      for (const [node, times] of Object.entries(outAtMs)) if (await isExcluded(ops.api, node)) times.push(Date.now())
    })

    expect(await ops.run({ ...RESIZE, drain: { timeout: '60s', loadBalancerSettle: '1s' } }), ops.said).toBe('done')

    expect(Number(outAtMs['w-2']?.[0]) - Number(outAtMs['w-1']?.at(-1))).toBeGreaterThan(10_000)
  })
})
