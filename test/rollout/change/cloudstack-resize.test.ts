import { expect, it } from 'vitest'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('the usual resize of a CloudStack cluster', { keepsWorker: true }, (bed) => {
  const cloudStack = new CloudStackBed(bed)
  const acts = () => cloudStack.cloudStack.acts()

  it('CKS-08, CKS-17, CKS-26 changes control nodes, then workers, and stops and starts each VM once', async () => {
    await cloudStack.startCluster({
      control: 3,
      workers: 2,
      machine: { offering: 'small', rootDiskGiB: 50, affinityGroups: ['dedicated'] },
    })
    await bed.startWorker()

    const end = await cloudStack.roll({
      pools: {
        control: { offering: 'large' },
        worker: { offering: 'large', rootDiskGiB: 80, affinityGroups: ['spread-a'] },
      },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 5 }, state: 'Running' } })
    // noderoll rolls c-1 last, because c-1 is the etcd leader.
    const [stop, scale, start] = ['stopVirtualMachine', 'scaleVirtualMachine', 'startVirtualMachine']
    expect(acts()).toEqual([
      ...['c-2', 'c-3', 'c-1'].flatMap((name) => [stop, scale, start].map((act) => `${act} ${name}`)),
      ...['w-1', 'w-2'].flatMap((name) =>
        [stop, 'updateVMAffinityGroup', scale, 'resizeVolume', start].map((act) => `${act} ${name}`),
      ),
    ])
    expect(bed.cluster.cloud.machine('w-1').affinityGroups.map(({ name }) => name)).toEqual(['spread-a', 'dedicated'])
    for (const node of await bed.nodes())
      expect([marksOf(node), isCordoned(node), isReady(node)]).toEqual([[], false, true])
  })
})
