import { expect, it } from 'vitest'
import { AzureBed, D4 } from '../../support/azure/azure-bed.ts'
import { FaultProxy } from '../../support/proxy.ts'
import { expectAsFound, found, isCordoned, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

const SLOW = { deallocateMs: 150, startMs: 150, updateMs: 100, bootMs: 200 }
/** The order in which noderoll rolls the control-plane VMs. c-1 comes last, because it is the etcd leader. */
const CONTROL = ['c-2', 'c-3', 'c-1']

describeRollout('a rollout of Azure VMs in a cluster with etcd and PodDisruptionBudgets', {}, (bed) => {
  const azure = new AzureBed(bed)

  it('CKS-26, CKS-08 rolls three control-plane VMs, and uses another API endpoint when the first one stops with its VM', async () => {
    await azure.startCluster({ control: 3, workers: 1, delays: SLOW })
    const proxy = await FaultProxy.start({ url: bed.kube.url, ca: bed.kube.access.ca })
    const ca = bed.kube.access.ca + proxy.ca
    const kubeconfig = await bed.kube.kubeconfigFile('noderoll', proxy.url, { ca })
    // The proxy simulates the API server on c-2. The proxy stops when Azure deallocates c-2, and does not start again.
    let askedBefore = 0
    azure.arm.onRequest({ call: 'deallocate', vm: 'c-2' }, async () => {
      await proxy.down()
      askedBefore = proxy.requests.length
    })
    await bed.startWorker()

    const end = await azure.roll({
      kubernetes: { kubeconfig, endpoints: [bed.kube.url] },
      pools: { control: { offering: D4 } },
      batchTimeout: '120s',
    })
    await proxy.stop()

    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running', done: { names: CONTROL } },
    })
    expect(askedBefore).toBeGreaterThan(0)
    expect(proxy.requests).toHaveLength(askedBefore)
    expect(azure.acts(false)).toEqual(
      CONTROL.flatMap((name) => [`deallocate ${name}`, `updateVm ${name}`, `start ${name}`]),
    )
    for (const name of CONTROL) {
      const node = await bed.node(name)
      expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
    }
  })

  it('CKS-26, CKS-18 changes no other control-plane VM while the etcd member on the first one is unhealthy', async () => {
    await azure.startCluster({ control: 3, workers: 0 })
    azure.arm.onRequest({ call: 'start', vm: 'c-2' }, () => azure.arm.nodes.scriptEtcd('c-2', { healthy: false }))
    await bed.startWorker()

    bed.expiresAt = /its etcd member is unhealthy/
    const end = await azure.roll({
      pools: { control: { offering: D4 } },
    })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringContaining('its etcd member is unhealthy'),
      result: { failed: [{ node: 'c-2', step: 'verify' }], leftCordoned: [{ name: 'c-2' }], state: 'Alert' },
    })
    expect(azure.acts(false)).toEqual(['deallocate c-2', 'updateVm c-2', 'start c-2'])
    expect(isCordoned(await bed.node('c-2'))).toBe(true)
    expect(isCordoned(await bed.node('c-3'))).toBe(false)
  })

  it('CKS-26, CKS-16, K1 changes no VM and restores the node if a PodDisruptionBudget blocks every eviction', async () => {
    await azure.startCluster()
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const pods = async () => (await podsOf(bed.kube.api, 'held')).map(({ metadata }) => metadata.uid)
    const [before, running] = [await found(bed), await pods()]
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    bed.expiresAt = /^drain.*protected by budget/
    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      message: expect.stringContaining('is protected by budget default/held (needs 1 healthy, has 1)'),
      result: { done: { count: 0 }, failed: [{ node: 'w-1', step: 'drain' }], state: 'Running' },
    })
    expect(azure.acts(false)).toEqual([])
    const asked = (await evictions(bed.kube, position)).map(({ code }) => code)
    expect(asked.length).toBeGreaterThan(0)
    expect(asked).not.toContain(201)
    expect(await pods()).toEqual(running)
    expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
    await expectAsFound(bed, before)
  })
})
