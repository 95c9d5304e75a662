import { expect, it } from 'vitest'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { beforeNth, setReady, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'

describeRollout('workloads during a rollout of services', { keepsWorker: true }, (bed) => {
  const ssh = new HostsBed(bed)

  async function prepareUpdate(service: 'kubelet' | 'containerd'): Promise<void> {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    await ssh.release.install({ nodes: { [service]: { version: '1' } } })
    await bed.startWorker()
    await ssh.roll()
    await ssh.release.install({ nodes: { [service]: { version: '2' } } })
  }

  it('stops if pods do not become Ready again after a restart without a drain', async () => {
    const { api } = bed.kube
    await prepareUpdate('kubelet')
    await runWorkload(api, 'Deployment', 'web', { on: 'w-1' })
    await untilReadyReplicas(api, 'web', 1)
    beforeNth(bed, 'verifyHealth', 1, async () => {
      await setReady(api, 'web', false)
      await untilReadyReplicas(api, 'web', 0)
    })

    const end = await ssh.roll({ workloads: { timeout: '1s' } })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', message: expect.stringContaining('on w-1 is not Ready') })
    expect(await ssh.starts('kubelet')).toEqual([2, 1])
  })

  it('K2 restores the old files of a verified node on which no pod starts', async () => {
    await prepareUpdate('containerd')
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-2' })
    await untilReadyReplicas(bed.kube.api, 'web', 1)
    bed.cluster.kubelets.script('w-1', { cannotStartPods: true })

    const end = await ssh.roll({ workloads: { timeout: '3s' } })

    expect(end).toMatchObject({
      type: 'WorkloadsUnhealthy',
      message: expect.stringMatching(/no pod has started on w-1 .*restored the old settings/s),
      result: { done: { count: 0 }, pools: [{ outOfDate: 2 }] },
    })
    expect(await ssh.starts('containerd')).toEqual([3, 1])
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
  })
})
