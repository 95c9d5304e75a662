import { expect, it, onTestFinished } from 'vitest'
import { addPolicy } from '../support/kubernetes/admission-policy.ts'
import { addAksSafeguards, addKyvernoPractices } from '../support/platforms/policies.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { planOf } from '../support/rollout/jobs.ts'
import { allowTestPod } from '../support/rollout/test-pod-role.ts'
import { testPodsOf, WITH_TEST_POD } from '../support/strategies/cut-off-nodes.ts'
import { startOldPool } from '../support/strategies/strategy-bed.ts'

const NAMESPACE = '/api/v1/namespaces/noderoll-test'

describeRollout('the test pod, with the role and the restricted namespace of deploy/', { keepsWorker: true }, (bed) => {
  const findingsOf = async (spec: Parameters<typeof planOf>[1]) =>
    (await planOf(bed, spec)).findings?.filter(
      ({ subject, code }) => subject === 'verify.testPod' && code !== 'testPod',
    )

  it('is tried by the plan, which names the policy that refuses it and creates no pod', async () => {
    const { api } = bed.kube
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    const expression = "object.spec.containers.all(one, one.image.startsWith('registry.example/'))"
    await addPolicy(api, { name: 'own-registry', operation: 'CREATE', expression, message: 'unknown registry' })
    await bed.startWorker()
    const since = (await api.ok('GET', `${NAMESPACE}/pods`)).metadata.resourceVersion

    expect(await findingsOf(pool.spec(1, WITH_TEST_POD))).toMatchObject([
      {
        code: 'testPodRefused',
        reason: expect.stringMatching(/^noderoll cannot test the network .*own-registry.*unknown reg/),
      },
    ])
    expect(await findingsOf(pool.spec(1, { verify: { testPod: { image: 'registry.example/busybox' } } }))).toEqual([])
    const events = await api.call('GET', `${NAMESPACE}/pods?watch=true&timeoutSeconds=1&resourceVersion=${since}`)
    expect([events.status, events.text]).toEqual([200, ''])
  })

  it("passes AKS's safeguards and Kyverno's best practices", async () => {
    const { api } = bed.kube
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    await Promise.all([addAksSafeguards(api), addKyvernoPractices(api), bed.startWorker()])

    expect(await findingsOf(pool.spec(1, WITH_TEST_POD))).toEqual([])
  })

  it.each([
    [
      'runs within a quota for resources',
      { 'requests.cpu': '1', 'limits.memory': '1Gi' },
      { result: { outcome: 'done', testPod: { tested: 2 } } },
    ],
    [
      'is refused if a quota is used up',
      { pods: '0' },
      { type: 'SettingsRefused', message: expect.stringContaining('exceeded quota') },
    ],
  ])('%s', async (_, hard, end) => {
    const { api } = bed.kube
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    const plain = { metadata: { name: 'plain' }, spec: { containers: [{ name: 'main', image: 'app' }] } }
    expect((await api.call('POST', `${NAMESPACE}/pods?dryRun=All`, plain)).text).toContain('violates PodSecurity')
    const used = Object.fromEntries(Object.keys(hard).map((name) => [name, '0']))
    await api.ok('POST', `${NAMESPACE}/resourcequotas`, { metadata: { name: 'small' }, spec: { hard } })
    onTestFinished(async () => void (await api.call('DELETE', `${NAMESPACE}/resourcequotas/small`)))
    await api.ok('PATCH', `${NAMESPACE}/resourcequotas/small/status`, { status: { hard, used } })
    await bed.startWorker()

    expect(await findingsOf(pool.spec(1, WITH_TEST_POD))).toHaveLength('type' in end ? 1 : 0)
    expect(await bed.endOf(await bed.start(pool.spec(1, WITH_TEST_POD)))).toMatchObject(end)
    expect(await testPodsOf(bed)).toEqual([])
  })
})
