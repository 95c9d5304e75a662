import { expect, it } from 'vitest'
import type { AuditRecord } from '../../support/kubernetes/audit.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'

describeRollout('the API requests of a batch', {}, (bed) => {
  /** Rolls w-1, w-2 and w-3 one by one. Returns noderoll's API requests from the first cordon to the last uncordon. */
  async function batchesOf(workers: number): Promise<AuditRecord[]> {
    await bed.startCluster({ workers })
    for (const machine of bed.cluster.machines.slice(3)) bed.cluster.cloud.machine(machine.id).offering = 'large'
    await bed.startWorker()
    const before = await bed.kube.audit.mark()

    const end = await bed.roll({ pools: { worker: { offering: 'large' } } })

    // The other Nodes still report their old size.
    const message = expect.stringContaining('w-4: the Node is much smaller')
    expect(end).toMatchObject({ type: 'Incomplete', message, result: { done: { names: ['w-1', 'w-2', 'w-3'] } } })
    await bed.kube.audit.settled()
    const asked = await bed.kube.audit.since(before, { user: 'noderoll' })
    const patches = asked.map(({ verb, resource }) => verb === 'patch' && resource === 'nodes')
    return asked.slice(patches.indexOf(true), patches.lastIndexOf(true) + 1)
  }

  // Before each batch, noderoll checks every node of the cluster (CKS-12). It must use its cache for
  // nodes that it does not change.
  it('CKS-12 read only nodes that the rollout changes, and do not increase in a larger cluster', async () => {
    const few = await batchesOf(6)
    await bed.clean()
    const many = await batchesOf(30)

    const asked = [...few, ...many].filter(({ resource }) => resource === 'nodes')
    // A watch of all nodes is allowed, because noderoll does not start a new watch for each batch.
    const lists = asked.filter(({ verb, name }) => name === '' && verb !== 'watch')
    const others = asked.filter(({ name }) => name !== '' && !['w-1', 'w-2', 'w-3'].includes(name))
    expect([...lists, ...others]).toEqual([])
    expect(asked.length).toBeGreaterThan(0)
    // The number of requests varies a little: if a node changes during a check, noderoll checks this node again.
    expect(many.length).toBeLessThan(few.length * 1.2)
  })
})
