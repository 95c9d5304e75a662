import { expect, it } from 'vitest'
import { creatingPatch, type PodObject } from '../../simulation/kubelets/pod-object.ts'
import { BED, CRASHES, Living, REBOOT, RESIZE } from '../rollout/living/living.ts'
import { PODS } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { fewestAvailable, followPods, place } from '../support/rollout/placed-pods.ts'

const SHORT = { workloads: { timeout: '8s' }, drain: { timeout: '24s' }, verify: { timeout: '10s', settle: 0 } }

describeRollout('a good change during deploys', BED, (bed) => {
  const ops = new Living(bed)

  it('completes during good updates of a Deployment, a StatefulSet and a DaemonSet', async () => {
    const kinds = ['Deployment', 'StatefulSet', 'DaemonSet'] as const
    await ops.start()
    for (const kind of kinds) await ops.workload(kind, kind.toLowerCase(), 3)
    ops.atStopOf('w-2', () => Promise.all(kinds.map((kind) => ops.deploy(kind, kind.toLowerCase(), { version: '2' }))))

    expect(await ops.run(RESIZE), ops.said).toBe('done')
  })

  it('takes no second pod of a StatefulSet during its update', async () => {
    await ops.start()
    await place(bed, 'db', { kind: 'StatefulSet', on: ['w-2', 'w-3'], startMs: 5_000 })
    const fewest = await fewestAvailable(bed, 'db')
    ops.atStopOf('w-1', async () => {
      await ops.deploy('StatefulSet', 'db', { version: '2' })
      await ops.untilStatus('StatefulSet', 'db', 1)
    })

    expect([await ops.run(RESIZE), fewest()], ops.said).toEqual(['done', 1])
  })

  it('completes although a new version of a Deployment crashes', async () => {
    await ops.start()
    await ops.workload('Deployment', 'web', 4)
    ops.atStopOf('w-1', () => ops.deploy('Deployment', 'web', CRASHES))

    expect([await ops.run({ ...RESIZE, ...SHORT }), await ops.ready('web')], ops.said).toEqual(['done', 3])
  })

  it('completes although a new version names a Secret that does not exist', async () => {
    await ops.start()
    await ops.workload('Deployment', 'web', 4)
    // A kubelet reports ContainerCreating for such a pod, on each node.
    followPods(bed, 'web', (pod) => {
      if (!pod.metadata.annotations?.secret || !pod.status?.containerStatuses) return
      const patch = creatingPatch(pod as PodObject, 0, new Date().toISOString())
      if (patch) ops.api.call('PATCH', `${PODS}/${pod.metadata.name}/status`, patch).catch(() => undefined)
    })
    await ops.run({ ...REBOOT, limit: 1 })
    await ops.deploy('Deployment', 'web', { ...CRASHES, secret: 'missing' })
    await ops.untilStatus('Deployment', 'web', 3)

    expect([await ops.run({ ...REBOOT, ...SHORT }), await ops.cordoned()], ops.said).toEqual(['done', []])
  })

  it('reboots no further node while a new version of a DaemonSet crashes', async () => {
    await ops.start()
    await ops.workload('DaemonSet', 'agent', 3)
    ops.atStopOf('w-1', () => ops.deploy('DaemonSet', 'agent', CRASHES))

    await ops.run({ ...REBOOT, ...SHORT })

    expect([ops.stops(), ops.said]).toEqual([['w-1'], expect.stringContaining('roll it back')])
  })

  it('does not carry the stuck update of a DaemonSet to more nodes in each retry', async () => {
    await ops.start(5)
    await ops.workload('DaemonSet', 'agent', 5)
    await ops.deploy('DaemonSet', 'agent', CRASHES)
    await ops.untilStatus('DaemonSet', 'agent', 4)

    await ops.run({ ...REBOOT, ...SHORT })
    await ops.run({ ...REBOOT, ...SHORT })

    expect(await ops.ready('agent'), ops.said).toBe(3)
  })
})
