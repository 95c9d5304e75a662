import { expect, it, onTestFinished } from 'vitest'
import { patchNode } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { expireAtFault, isFailing } from '../../support/rollout/pod-faults.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { variants } from '../../support/run/variants.ts'
import { BED, Living, REBOOT, RESIZE } from './living.ts'

const CLASSES = '/apis/scheduling.k8s.io/v1/priorityclasses'

describeRollout('the workloads of the whole cluster', BED, (bed) => {
  const ops = new Living(bed)

  it.each([1, ...variants(2)])(
    'stop a change if %i of as many worker nodes fall silent some time after the last control node',
    async (workers) => {
      await bed.startCluster({ control: 3, workers })
      await bed.startWorker()
      await ops.workload('Deployment', 'web', 1, { on: 'w-1' })
      const cutOff = () => {
        for (let at = 1; at <= workers; at++)
          bed.cluster.kubelets.script(`w-${at}`, { neverReady: true, unreadyApps: ['web'] })
      }
      bed.beforeStep = async (step, job) => {
        if (step !== 'awaitWorkloads' || Reflect.get(job, 'occasion').kind !== 'atEnd') return
        bed.beforeStep = null
        setTimeout(cutOff, 5_000)
      }

      const end = await ops.run({ workloads: { timeout: '12s' }, pools: { control: { offering: 'large' } }, limit: 1 })

      expect(end, ops.said).toBe('WorkloadsUnhealthy')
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
