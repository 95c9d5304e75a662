import { expect, it } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.ts'
import { answer } from '../../support/proxy.ts'
import { cordon } from '../../support/rollout/batch-nodes.ts'
import { PODS, podsOf } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { expireAtFault, isFailing } from '../../support/rollout/pod-faults.ts'
import { untilEstablished } from '../../support/rollout/workloads.ts'
import { BED, Living, RESIZE } from '../living/living.ts'

describeRollout('the baseline of a change', { ...BED, proxy: true }, (bed) => {
  const ops = new Living(bed)

  it('comes from the notes of an older version, whose failure still needs its repair', async () => {
    await ops.start(2)
    await ops.workload('Deployment', 'web', 1, { on: 'w-1' })
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: ['web'] })
    expireAtFault(bed, 'web', isFailing)
    await ops.run(RESIZE)
    const changes = (await bed.record())?.changes?.replace(/"(baseline|touchedAt)":"[^"]*",/g, '')
    await ops.api.ok('PATCH', '/api/v1/namespaces/kube-system/configmaps/noderoll', {
      data: { changes, baselines: null },
    })

    expect([await ops.run(RESIZE), ops.large()], ops.said).toEqual(['WorkloadsUnhealthy', 1])

    repair()
    bed.expiresAt = null
    expect([await ops.run(RESIZE), (await bed.record())?.baselines], ops.said).toEqual(['done', undefined])
  })

  it.each([
    ['lost their room', 3, 'WorkloadsUnhealthy'],
    ['come from scaling up', 1, 'done'],
    ['come from scaling from zero', 0, 'done'],
  ])('tells a new worker that Pending pods have %s', async (_, before, outcome) => {
    await ops.start(3)
    await ops.workload('Deployment', 'web', before, { on: 'w-3' })
    await cordon(bed, 'w-3')
    const spec = { ...RESIZE, skipNodes: ['w-3'] }
    await ops.run({ ...spec, limit: 1 })
    await bed.stopWorker()
    for (const { metadata } of (await podsOf(ops.api, 'web')).slice(1))
      await ops.api.ok('DELETE', `${PODS}/${metadata.name}`, { gracePeriodSeconds: 0 })
    await ops.scale('Deployment', 'web', 3)
    await bed.startWorker()
    bed.expiresAt = /^awaitWorkloads.*Unschedulable/

    expect(await ops.run(spec), ops.said).toBe(outcome)
  })

  it('works with the role of an older version, and the result names the missing rule', async () => {
    await ops.start(1)
    await ops.workload('Deployment', 'web', 1)
    const message = 'deployments.apps is forbidden: User "noderoll" cannot list resource "deployments"'
    bed.proxy.on(
      { path: /apps\/v1\/deployments/ },
      answer(403, { kind: 'Status', code: 403, reason: 'Forbidden', message }),
    )

    await ops.run(RESIZE)

    expect(ops.said).toMatch(/^done.*daemonsets\], verbs: \[list\]/)
  })

  it('ends a rollout whose workload recovers in each wait, and fails before each choice', async () => {
    // Each step must see the latest change of the pod, and a watch can be behind. The worker of the last test has one.
    await bed.stopWorker()
    bed.forgets = true
    await ops.start(2)
    await ops.workload('Deployment', 'web', 1, { on: 'w-2' })
    await untilEstablished(ops.api, 'web')
    bed.beforeStep = async (step) => {
      const isReady = step === 'awaitWorkloads'
      if (ops.stops().length === 0 || !(isReady || step === 'chooseNodes')) return
      bed.cluster.kubelets.script('w-2', { unreadyApps: isReady ? [] : ['web'] })
      await ops.untilStatus('Deployment', 'web', Number(isReady))
    }

    await ops.run({ ...RESIZE, workloads: { timeout: '8s' } })

    expect([ops.said, ops.stops()]).toEqual([
      expect.stringMatching(/^WorkloadsUnhealthy.*fail again after each/s),
      ['w-1'],
    ])
  })
})
