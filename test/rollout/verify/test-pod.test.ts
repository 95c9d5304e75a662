import { expect, it } from 'vitest'
import { testPodManifest } from '../../../src/providers/kubernetes/test-pod/manifest.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { labelNodes } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { planOf } from '../../support/rollout/jobs.ts'
import { allowTestPod } from '../../support/rollout/test-pod-role.ts'
import {
  cordonedOf,
  cutOffFirstNode,
  describeCutOffNodes,
  testPodsOf,
  WITH_TEST_POD,
} from '../../support/strategies/cut-off-nodes.ts'
import { startOldPool } from '../../support/strategies/strategy-bed.ts'
import { waitUntil } from '../../support/wait.ts'

// test/real/ssh/bad-nodes.test.ts has `services`.
for (const way of ['restart', 'reimage', 'replace', 'replace without surge'] as const) describeCutOffNodes(way)

describeRollout('the test pod', { keepsWorker: true }, (bed) => {
  const release = async ({ cluster, kubernetes, machines }: Record<string, unknown>) =>
    (await bed.startType('releaseCluster', { cluster, kubernetes, machines })).result()

  it.each(['restart', 'replace'] as const)('keeps an untested node cordoned after a terminated %s', async (way) => {
    const spec = (await startOldPool(bed, way, 2)).spec(1, WITH_TEST_POD)
    await allowTestPod(bed)
    const bad = cutOffFirstNode(bed)
    await bed.startWorker()
    const rollout = await bed.start(spec)
    const isTested = async () => (await testPodsOf(bed)).some((pod) => pod.spec.nodeName === bad.name)
    await waitUntil(isTested, { for: 'the second test' })
    await rollout.terminate()

    expect((await release(spec)).leftCordoned).toMatchObject([
      { name: bad.name, why: expect.stringMatching(/no test pod/) },
    ])
    expect([await cordonedOf(bed), await testPodsOf(bed)]).toEqual([[bad.name], []])

    bad.repair()
    const end = await bed.endOf(await bed.start(spec))
    expect([outcomeOf(end), await cordonedOf(bed)], sayEnd(end)).toEqual(['done', []])
  })

  it('tests several spares at once', async () => {
    const pool = await startOldPool(bed, 'replace', 4)
    await allowTestPod(bed)
    await bed.startWorker()

    const end = await bed.endOf(await bed.start(pool.spec(3, { verify: { testPod: {}, settle: 1 } })))

    expect(end).toMatchObject({ result: { outcome: 'done', testPod: { tested: 4 }, skipped: [], leftCordoned: [] } })
    expect(JSON.stringify(await bed.nodes())).not.toMatch(/noderoll.io\/|"unschedulable":true/)
  })

  it('of a lost worker blocks no drain, and is removed', async () => {
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    bed.cluster.kubelets.script('w-1', { cannotStartPods: true })
    const pod = testPodManifest({ namespace: '', node: 'w-1', subject: 'w-1' }, { image: 'busybox', probes: [] })
    await bed.kube.api.ok('POST', '/api/v1/namespaces/noderoll-test/pods', pod)
    await bed.startWorker()

    expect(JSON.stringify(await planOf(bed, pool.spec(1, {})))).not.toContain('noderoll-test-')
    const result = await (await bed.start(pool.spec(1, { drain: { timeout: '20s' } }))).result()

    expect([result.outcome, result.testPod, await testPodsOf(bed)]).toEqual(['done', undefined, []])
  })

  it('leaves out a node with Windows', async () => {
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    await labelNodes(bed, ['w-2'], { 'kubernetes.io/os': 'windows' })
    await bed.startWorker()

    const { testPod } = await (await bed.start(pool.spec(1, WITH_TEST_POD))).result()

    expect(testPod).toMatchObject({ tested: 1, untested: 1 })
    expect(testPod?.gaps).toContainEqual({ names: ['w-2'], count: 1, why: expect.stringContaining('needs Linux') })
  })

  it('is tried by the plan, which creates no pod', async () => {
    const pool = await startOldPool(bed, 'restart', 2)
    await allowTestPod(bed)
    await bed.startWorker()
    const codes = async () =>
      (await planOf(bed, pool.spec(1, WITH_TEST_POD))).findings?.flatMap(({ subject, code }) =>
        subject === 'verify.testPod' ? code : [],
      )

    expect([await codes(), await testPodsOf(bed)]).toEqual([['testPod'], []])

    await labelNodes(bed, ['w-1', 'w-2'], { 'kubernetes.io/os': 'windows' })
    expect(await codes()).toEqual(['testPodNeedsLinux'])
  })

  it('is refused if its image is a URL', async () => {
    const pool = await startOldPool(bed, 'restart', 2)
    await bed.startWorker()

    const plan = await planOf(bed, pool.spec(1, { verify: { testPod: { image: 'https://example.com/busybox' } } }))

    expect(plan.refusals).toEqual([expect.stringMatching(/is a URL/)])
  })
})
