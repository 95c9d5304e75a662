import { expect, it, onTestFinished } from 'vitest'
import { BED, Living, RESIZE } from '../rollout/living/living.js'
import { BUDGETS, PODS } from '../support/rollout/batch-pods.js'
import { describeRollout } from '../support/rollout/describe-rollout.js'
import { allowStartFirst } from '../support/rollout/start-first-role.js'
import { DEPLOYMENTS, serving } from '../support/rollout/workloads.js'
import { waitUntil } from '../support/wait.js'

const POLICIES = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies'
const BINDINGS = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings'
const DENIAL = 'the image is not from the new registry'

describeRollout('a Deployment whose new pods an admission policy denies', BED, (bed) => {
  const ops = new Living(bed)

  async function denyPods(): Promise<() => Promise<unknown>> {
    const metadata = { name: 'registry' }
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }]
    const spec = { matchConstraints: { resourceRules }, validations: [{ expression: 'false', message: DENIAL }] }
    const allow = () => Promise.all([BINDINGS, POLICIES].map((path) => ops.api.call('DELETE', `${path}/registry`)))
    onTestFinished(async () => void (await allow()))
    await ops.api.ok('POST', POLICIES, { metadata, spec })
    await ops.api.ok('POST', BINDINGS, { metadata, spec: { policyName: 'registry', validationActions: ['Deny'] } })
    const pod = { metadata, spec: { containers: [{ name: 'main', image: 'app' }] } }
    const isDenied = async () => (await ops.api.call('POST', `${PODS}?dryRun=All`, pod)).text.includes(DENIAL)
    await waitUntil(isDenied, { for: 'the policy' })
    return allow
  }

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
