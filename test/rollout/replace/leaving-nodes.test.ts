import { expect, it } from 'vitest'
import type { ArmClusterOptions } from '../../../simulation/arm/arm-cluster.ts'
import { AZURE_CACHE_MS } from '../../../simulation/kubelets/cloud-controller.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { beforeNth } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('Nodes that stay after the deletion of their instances', { keepsWorker: true }, (bed) => {
  const azure = new ScaleSetBed(bed)
  const CLEAN = { outcome: 'done', state: 'Running', leftCordoned: [], warnings: [] }

  async function start(capacity: number, kubelets: ArmClusterOptions['kubelets'] = {}): Promise<string[]> {
    await azure.startScaleSets({ workers: { capacity } }, { kubelets: { nodeStaysMs: AZURE_CACHE_MS, ...kubelets } })
    useNewImage(azure)
    await bed.startWorker()
    return azure.nodeNames()
  }

  async function nodeNames(): Promise<string[]> {
    return (await bed.nodes()).map(({ metadata }) => metadata.name).sort()
  }

  async function scaleIn(id: number, name: string): Promise<void> {
    azure.arm.scaleSets.deleteInstances('workers', [id])
    const isReady = async () =>
      (await bed.node(name)).status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')
    await waitUntil(async () => !(await isReady()), { for: `${name} to become not Ready` })
  }

  it.each([
    ['with surge', { maxSurge: 1 }],
    ['without surge', { maxSurge: 0, maxUnavailable: 1 }],
  ])('VMSS-13 replaces all instances %s, and reports no Node as left behind', async (_, limits) => {
    const old = await start(2)

    const end = await azure.roll({ pools: { worker: limits }, machineTimeout: '8s' })

    expect(end).toMatchObject({ kind: 'completed', result: { ...CLEAN, done: { count: 2 } } })
    expect(await nodeNames()).toEqual([...old, ...azure.nodeNames()])
    const target = { ...bed.target(), machines: azure.spec().machines }
    const status = await (await bed.startType('clusterStatus', target)).result()
    expect(status).toMatchObject({ state: 'Running', marked: [], problems: [], pools: [{ machines: 2 }] })
    const again = await azure.roll({ pools: { worker: limits } })
    expect(again).toMatchObject({ kind: 'completed', result: { ...CLEAN, done: { count: 0 } } })
  })

  it('VMSS-13 does not wait for the DaemonSet pods of deleted instances', async () => {
    // The pod of a deleted instance stays Ready until Kubernetes notices. So the next node finds one Ready pod too many.
    const old = await start(2, { markNotReadyAtOnce: false })
    const { api } = bed.kube
    await runWorkload(api, 'DaemonSet', 'agent', { on: {}, replicas: 2, tolerations: [{ operator: 'Exists' }] })
    beforeNth(bed, 'completeGroups', 1, async () => {
      const status = { conditions: [{ type: 'Ready', status: 'False' }] }
      for (const { metadata, spec } of await podsOf(api, 'agent'))
        if (old.includes(spec.nodeName)) await api.ok('PATCH', `${PODS}/${metadata.name}/status`, { status })
      const ready = async () =>
        (await api.ok('GET', '/apis/apps/v1/namespaces/default/daemonsets/agent')).status?.numberReady
      await waitUntil(async () => (await ready()) === 2, { for: 'the status of the DaemonSet' })
    })

    const end = await azure.roll({ pools: { worker: {} }, workloads: { timeout: '8s' } })

    const warnings = [expect.stringContaining('no pod has proven')]
    expect(end).toMatchObject({ kind: 'completed', result: { ...CLEAN, warnings, done: { count: 2 } } })
  })

  it('VMSS-13 starts although an autoscaler has just deleted an instance', async () => {
    const [, , last = ''] = await start(3)
    await scaleIn(2, last)

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { ...CLEAN, done: { count: 2 } } })
    expect(azure.capacity()).toBe(2)
  })

  it.each(['cordonNodes', 'drainNode'])(
    'VMSS-13 goes on if an autoscaler deletes the old instance before %s',
    async (step) => {
      const [first = ''] = await start(2)
      beforeNth(bed, step, 1, () => scaleIn(0, first))

      const end = await azure.roll({ pools: { worker: {} } })

      expect(end).toMatchObject({ kind: 'completed', result: CLEAN })
      expect(azure.machines()).toEqual(['workers/2', 'workers/3'])
    },
  )

  it('VMSS-13 names a Node that the cloud controller manager should have deleted long ago', async () => {
    const [old = ''] = await start(1)
    await azure.roll({ pools: { worker: {} } })
    const acting = JSON.parse((await bed.node(old)).metadata.annotations?.['noderoll.io/acting'] ?? '')
    const annotations = { 'noderoll.io/acting': JSON.stringify({ ...acting, at: '2020-01-01T00:00:00.000Z' }) }
    await bed.kube.api.ok('PATCH', `/api/v1/nodes/${old}`, { metadata: { annotations } })

    const end = await azure.roll({ pools: { worker: {} } })

    const warnings = [expect.stringContaining(old)]
    expect(end).toMatchObject({ kind: 'completed', result: { ...CLEAN, warnings } })
  })

  it('VMSS-13 completes if the Nodes go during the rollout', async () => {
    await start(2, { nodeStaysMs: 300 })

    const end = await azure.roll({ pools: { worker: {} } })

    expect(end).toMatchObject({ kind: 'completed', result: { ...CLEAN, done: { count: 2 } } })
    await expect.poll(nodeNames).toEqual(azure.nodeNames())
  })
})
