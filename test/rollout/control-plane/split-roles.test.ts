import { expect, it } from 'vitest'
import { isCordoned, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

/** Clusters of RKE2 and k3s can run etcd on separate nodes, without the other control-plane components. */
describeRollout('a rollout in a cluster with dedicated etcd nodes', { keepsWorker: true }, (bed) => {
  const ETCD_NODES = ['e-1', 'e-2', 'e-3']
  const machineOf = (name: string) => `vm-of-${name}`

  async function startCluster(workers: number): Promise<void> {
    await bed.startCluster({ control: 2, etcd: 3, etcdNodes: true, workers, displayName: machineOf })
    await bed.startWorker()
  }

  function stops(): string[] {
    return bed.acts().filter((act) => act.startsWith('stop '))
  }

  it('CKS-00 rolls the workers and does not change the etcd nodes', async () => {
    await startCluster(3)
    const position = await bed.kube.audit.mark()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 } } })
    expect(stops().sort()).toEqual(['stop w-1', 'stop w-2', 'stop w-3'])
    for (const name of ETCD_NODES) expect(await nodeWrites(bed, position, name)).toEqual([])
  })

  it('CKS-00, CKS-18 rolls each etcd node once and uncordons it if the pool selects the nodes by machine name', async () => {
    await startCluster(1)

    const end = await bed.roll({
      pools: { etcd: { select: { machines: ETCD_NODES.map(machineOf) }, offering: 'large' } },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running', done: { count: 3 } } })
    // noderoll rolls e-1 last, because e-1 is the etcd leader.
    expect(stops()).toEqual(['stop e-2', 'stop e-3', 'stop e-1'])
    for (const name of ETCD_NODES) {
      const node = await bed.node(name)
      expect([isCordoned(node), marksOf(node)]).toEqual([false, []])
    }
  })
})
