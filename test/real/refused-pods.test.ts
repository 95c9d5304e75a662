import { expect, it } from 'vitest'
import { BED, Living, RESIZE } from '../rollout/living/living.ts'
import { addPolicy } from '../support/kubernetes/admission-policy.ts'
import { BUDGETS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { allowStartFirst } from '../support/rollout/start-first-role.ts'
import { DEPLOYMENTS, serving } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

const DENIAL = 'the image is not from the new registry'

describeRollout('a Deployment whose new pods an admission policy denies', BED, (bed) => {
  const ops = new Living(bed)

  const denyPods = () =>
    addPolicy(ops.api, { name: 'registry', operation: 'CREATE', expression: 'false', message: DENIAL })

  it('keeps its last pod, although its budget allows the eviction, and goes on after the repair', async () => {
    await ops.start(2)
    await ops.workload('Deployment', 'web', 1, { preferred: 'w-1' })
    const budget = { minAvailable: 0, selector: { matchLabels: { app: 'web' } } }
    await ops.api.ok('POST', BUDGETS, { metadata: { name: 'web' }, spec: budget })
    const allow = await denyPods()
    await ops.scale('Deployment', 'web', 2)
    const showsDenial = async () => JSON.stringify(await ops.api.ok('GET', `${DEPLOYMENTS}/web`)).includes(DENIAL)
    await waitUntil(showsDenial, { for: 'the condition ReplicaFailure' })
    const spec = { ...RESIZE, nodes: ['w-1'] }
    bed.expiresAt = /is kept running/

    const { findings } = await (await bed.startType('planRollout', bed.spec(spec))).result()

    expect(findings).toContainEqual(expect.objectContaining({ code: 'podsRefused', fails: 'drain' }))
    expect([await ops.run(spec), await ops.ready('web')], ops.said).toEqual(['DrainBlocked', 1])
    expect(ops.said).toContain(DENIAL)

    bed.expiresAt = null
    await allow()
    await ops.untilStatus('Deployment', 'web', 2)
    expect(await ops.run(spec), ops.said).toBe('done')
  })

  it('keeps a single replica whose successor is denied', async () => {
    await ops.start(2)
    await ops.workload('Deployment', 'web', 1, { preferred: 'w-1' })
    await allowStartFirst(bed)
    const [pod] = await serving(ops.api, 'web')
    await denyPods()

    await ops.run({ ...RESIZE, nodes: ['w-1'], drain: { timeout: '12s', startFirst: 'auto' } })

    expect(ops.said).toMatch(new RegExp(`^DrainBlocked.*${DENIAL}`, 's'))
    expect((await serving(ops.api, 'web')).map(({ metadata }) => metadata.uid)).toEqual([pod?.metadata.uid])
  })
})
