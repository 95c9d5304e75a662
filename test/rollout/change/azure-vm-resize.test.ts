import { expect, it } from 'vitest'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { GROUP } from '../../support/azure/stand-in.ts'
import { isCordoned, isReady } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const SLOW = { deallocateMs: 150, startMs: 150, updateMs: 100, diskMs: 50, bootMs: 50 }

describeRollout('the usual resize of Azure VMs', { keepsWorker: true }, (bed) => {
  const azure = new AzureBed(bed)

  it('CKS-17, CKS-18 deallocates each VM once, changes its size, disk and placement group, and uncordons the rebooted node', async () => {
    await azure.startCluster({
      delays: SLOW,
      prepare: (arm) => arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' }),
    })
    await bed.startWorker()
    const boots = (await bed.nodes()).map(({ status }) => status.nodeInfo.bootID)

    const end = await azure.roll({
      pools: { worker: { offering: D4, rootDiskGiB: 128, affinityGroups: ['ppg-a'] } },
    })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running', done: { names: ['w-1', 'w-2'] } },
    })
    expect(azure.acts(false)).toEqual(
      ['w-1', 'w-2'].flatMap((name) =>
        ['deallocate', 'updateVm', 'updateVm', 'updateDisk', 'start'].map((act) => `${act} ${name}`),
      ),
    )
    for (const name of ['w-1', 'w-2']) {
      const node = await bed.node(name)
      expect(azure.arm.vm(name)).toMatchObject({ power: 'running', size: D4 })
      expect(boots).not.toContain(node.status.nodeInfo.bootID)
      expect([node.status.capacity.cpu, marksOf(node), isCordoned(node), isReady(node)]).toEqual(['4', [], false, true])
    }
  })
})
