import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { hasOffering, makeChangeBad } from '../../support/open-change/bad-change.js'
import { follow, remedyOf } from '../../support/open-change/remedies.js'
import { patchNode } from '../../support/rollout/batch-nodes.js'
import { podsOf } from '../../support/rollout/batch-pods.js'
import { describeRollout } from '../../support/rollout/describe-rollout.js'
import { place } from '../../support/rollout/placed-pods.js'
import { clientOf, expireAtFault, hasCrashedAgain, isFailing } from '../../support/rollout/pod-faults.js'
import { beforeNth } from '../../support/rollout/workloads.js'
import { waitUntil } from '../../support/wait.js'
import { BED, Living, REBOOT, RESIZE } from './living.js'

const CLASSES = '/apis/scheduling.k8s.io/v1/priorityclasses'

describeRollout('the workloads of the whole cluster', BED, (bed) => {
  const ops = new Living(bed)
  const untilCrashing = (app: string) =>
    waitUntil(async () => (await podsOf(ops.api, app)).some(hasCrashedAgain), { for: `the crashes of ${app}` })

  function failOnChangedNodes(app: string): void {
    makeChangeBad(bed, hasOffering('large'), { failingApps: [app] })
    expireAtFault(bed, app, hasCrashedAgain)
  }

  /** Gives a new label to these nodes, and returns it. */
  async function only(...nodes: string[]): Promise<Record<string, string>> {
    const labels = { [nodes.join('.')]: 'true' }
    for (const node of nodes) await patchNode(bed, node, { metadata: { labels } })
    return labels
  }

  it.each([
    ['none of the clients', ['w-3', 'w-4']],
    ['one of the clients', ['w-1', 'w-3', 'w-4']],
  ])('stop a change that cuts a database off, after noderoll has evicted %s', async (_, nodes) => {
    await ops.start(4)
    await ops.workload('StatefulSet', 'db', 1, { on: await only('w-1', 'w-2'), preferred: 'w-2' })
    await ops.workload('Deployment', 'shop', nodes.length, { on: await only(...nodes), annotations: clientOf('db') })
    // The age of a pod has whole seconds, and must show that the clients are older than the rollout.
    await sleep(2_000)
    makeChangeBad(bed, hasOffering('large'), { isCutOff: true })
    expireAtFault(bed, 'db', ({ spec }) => spec.nodeName === 'w-1', 'shop')

    await ops.run({ ...RESIZE, slowStart: true })

    expect(ops.said).toMatch(/^WorkloadsUnhealthy.*shop/)
    expect([await ops.ready('db'), await ops.ready('shop')]).toEqual([1, 0])
    expect(ops.large()).toBeLessThanOrEqual(2)
  })

  it('stop a change if another client moves a pod to a changed node, where it fails', async () => {
    await ops.start()
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-3'], startMs: 0 })
    failOnChangedNodes('db')
    ops.atStopOf('w-2', () => ops.deletePods('db', 'w-3').then(() => untilCrashing('db')))

    expect(await ops.run(RESIZE), ops.said).toBe('WorkloadsUnhealthy')
  })

  it('let no node begin while a pod fails on a changed node, although the next nodes have none of its pods', async () => {
    await ops.start(6)
    await place(bed, 'other', { on: ['w-2'], startMs: 0 })
    await place(bed, 'web', { on: ['w-3', 'w-6'], startMs: 0 })
    failOnChangedNodes('web')
    ops.atStopOf('w-3', () => untilCrashing('web'))

    expect([await ops.run(RESIZE), await ops.ready('web')], ops.said).toEqual(['WorkloadsUnhealthy', 1])
    expect(ops.large()).toBeLessThanOrEqual(3)
  })

  it('include an application that arrives on the last node after its choice', async () => {
    await ops.start(2)
    failOnChangedNodes('web')
    beforeNth(bed, 'preflightBatch', 2, () => ops.workload('Deployment', 'web', 1, { preferred: 'w-2' }))

    expect(await ops.run(RESIZE), ops.said).toBe('WorkloadsUnhealthy')
  })

  it.each(['workloads.skip', 'accept'])(
    'stop a good change in an unrelated outage, and %s continues it',
    async (way) => {
      await ops.start()
      await ops.workload('Deployment', 'relay', 1, { on: 'w-3' })
      await ops.workload('Deployment', 'mail', 1, { on: 'w-3', annotations: clientOf('relay') })
      ops.atStopOf('w-1', () =>
        ops.scale('Deployment', 'relay', 0).then(() => ops.untilStatus('Deployment', 'mail', 0)),
      )
      expireAtFault(bed, 'mail', isFailing)

      expect(await ops.run(RESIZE), ops.said).toBe('WorkloadsUnhealthy')

      const remedy = remedyOf(ops.last, way === 'accept' ? way : 'relax')
      const advised = await follow(bed, remedy, { ...RESIZE, workloads: { timeout: '20s' } })
      expect([await ops.run(advised), ops.large()], ops.said).toEqual(['done', 3])
    },
  )

  it('cause no endless wait if a DaemonSet keeps a pod on a tainted node, and another of its pods fails', async () => {
    await ops.start(4)
    await ops.workload('DaemonSet', 'agent', 4)
    await patchNode(bed, 'w-4', { spec: { taints: [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }] } })
    await ops.untilStatus('DaemonSet', 'agent', 3)
    ops.atStopOf('w-1', () => ops.crash('agent', 'w-3'))
    expireAtFault(bed, 'agent', (pod) => pod.spec.nodeName === 'w-3' && isFailing(pod))
    beforeNth(bed, 'awaitWorkloads', 12, () => bed.client.workflow.getHandle('cluster-rollout/prod').signal('cancel'))

    // The pod still fails after the change of its node. So either end is right, but not the cancel.
    expect(await ops.run(RESIZE), ops.said).toBeOneOf(['done', 'WorkloadsUnhealthy'])
  })

  it('do not include a placeholder with a negative priority that loses its room', async () => {
    await ops.start(2)
    await ops.api.ok('POST', CLASSES, { metadata: { name: 'placeholder' }, value: -10 })
    onTestFinished(async () => void (await ops.api.call('DELETE', `${CLASSES}/placeholder`)))
    const containers = [{ name: 'main', image: 'app:1', resources: { requests: { cpu: '1100m' } } }]
    await place(bed, 'reserve', { on: ['w-1'], startMs: 0, spec: { containers, priorityClassName: 'placeholder' } })
    await place(bed, 'web', { on: ['w-2'], startMs: 0, spec: { containers } })
    ops.atStopOf('w-1', () => ops.scale('Deployment', 'web', 2))
    bed.expiresAt = /^awaitWorkloads.*default\/reserve/

    expect([await ops.run(REBOOT), await ops.ready('reserve')], ops.said).toEqual(['done', 0])
    await ops.untilStatus('Deployment', 'web', 2)
  })

  it('do not stop a good change if an unchanged spot node disappears with its pods', async () => {
    await ops.start()
    await ops.workload('DaemonSet', 'agent', 3)
    await place(bed, 'web', { on: ['w-3', 'w-3'], startMs: 0 })
    // Kubernetes would delete the pods only after 40 s.
    ops.atStopOf('w-1', () => ops.remove('w-3').then(() => ops.deletePods('web', 'w-3')))

    expect([await ops.run(RESIZE), ops.large(), await ops.ready('web')], ops.said).toEqual(['done', 2, 2])
  })
})
