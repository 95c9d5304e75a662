import { expect, it } from 'vitest'
import { parse } from 'yaml'
import type { PlanReport } from '../../../src/api/activities.ts'
import { specText } from '../../../src/local/init/spec-text.ts'
import { surveyCluster } from '../../../src/local/init/survey.ts'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { useNewImage } from '../../support/azure/new-image.ts'
import { ScaleSetBed } from '../../support/azure/scale-set-bed.ts'
import { addVm } from '../../support/azure/stand-in.ts'
import { outcomeOf, sayEnd } from '../../support/open-change/ends.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGER = { pools: { worker: { offering: D4 } } }

describeRollout('Azure clusters as their users have built them', { keepsWorker: true }, (bed) => {
  const azure = new AzureBed(bed)
  const sets = new ScaleSetBed(bed)

  async function plan(spec: object): Promise<PlanReport> {
    await bed.startWorker()
    return (await bed.startType('planRollout', spec)).result()
  }

  it('CKS-00 changes neither a jump host nor a stopped VM that was never a node, and names both', async () => {
    await azure.startCluster({ workers: 1 })
    addVm(azure.arm, 'old-database', { power: 'deallocated', osDiskGiB: 512 })
    addVm(azure.arm, 'bastion')
    const found = await surveyCluster({ kubeconfig: bed.target().kubernetes.kubeconfig })
    const { machines, pools } = parse(specText(found))
    expect(pools).toEqual({ worker: { type: 'worker', offering: D2, rootDiskGiB: 64, maxUnavailable: '10%' } })
    const stopped = expect.stringMatching(/stopped machines.*old-database.*machines.tag/)
    const running = expect.stringMatching(/bastion.*machines.tag/)

    const { refusals, warnings, notes } = withSentences(await plan(bed.spec({ machines, ...LARGER })))
    const end = await bed.roll({ machines, ...LARGER })

    expect(refusals).toEqual([])
    expect([found.warnings, warnings]).toEqual([[stopped], [stopped]])
    expect(notes).toContainEqual(running)
    expect(end).toMatchObject({ result: { outcome: 'done', warnings: [stopped] } })
    expect(azure.acts()).toEqual(['deallocate w-1', 'updateVm w-1', 'start w-1'])
  })

  it.each<[string, object, { labels?: Record<string, string>; providerId?: string }, string]>([
    ['in a pool without a selector', {}, {}, 'w-1'],
    ['in a pool with a selector', { select: { labels: { team: 'a' } } }, { labels: { team: 'a' } }, 'w-1'],
    ['with k3s and another computer name', {}, { providerId: 'k3s://w-1' }, 'prod-vm-1'],
  ])('B11 starts a VM that a failed rollout has left off, and whose Node is deleted, %s', async (_, pool, node, vm) => {
    await azure.startCluster({
      workers: 0,
      prepare: (arm) => void addVm(arm, vm, { computerName: 'w-1', node: { cluster: CLUSTER, ...node } }),
    })
    const larger = { pools: { worker: { ...pool, offering: D4 } } }
    const error = { code: 'AllocationFailed', message: 'no capacity' }
    azure.arm.faults.add({ call: 'start', count: null, effect: { kind: 'operationFails', error } })
    await bed.startWorker()
    expect(await azure.roll(larger)).toMatchObject({ kind: 'failed' })
    azure.arm.faults.clear()
    await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')

    const end = await azure.roll(larger)

    expect(outcomeOf(end), sayEnd(end)).toBe('done')
    expect(azure.arm.vm(vm)).toMatchObject({ power: 'running', size: D4 })
  })

  it.each([
    ['Cluster API', { 'sigs.k8s.io_cluster-api-provider-azure_cluster_prod': 'owned' }],
    ['AKS', { 'aks-managed-poolName': 'pool1' }],
  ])('VMSS-10 refuses to resize or reboot VMs of %s', async (tool, tags) => {
    await azure.startCluster({ workers: 1, vm: { tags } })

    for (const job of [LARGER, { pools: { worker: {} }, reboot: true }])
      expect((await plan(azure.spec(job))).refusals).toEqual([expect.stringContaining(`the VM belongs to ${tool}`)])
  })

  it('CKS-00 finds the VM of a Node without a providerID', async () => {
    await azure.startCluster({ workers: 0 })
    addVm(azure.arm, 'w-1')
    await bed.kube.api.ok('POST', '/api/v1/nodes', { metadata: { name: 'w-1' } })

    expect(await plan(azure.spec(LARGER))).toMatchObject({ refusals: [], nodeCount: 1 })
  })

  it('CKS-00 resizes a k3s node whose VM has another name, also on a VM of generation 1', async () => {
    await azure.startCluster({
      workers: 0,
      prepare: (arm) => {
        const node = { cluster: CLUSTER, providerId: 'k3s://w-1' }
        addVm(arm, 'prod-vm-1', { computerName: 'W-1', generation: 'V1', node })
      },
    })
    await bed.startWorker()

    expect(await azure.roll(LARGER)).toMatchObject({ result: { outcome: 'done', done: { names: ['w-1'] } } })
    expect(azure.arm.vm('prod-vm-1')).toMatchObject({ power: 'running', size: D4 })
  })

  it.each([
    ['powers a VM off for a reboot', false, 'done', ['powerOff w-1', 'start w-1']],
    ['keeps the temporary disk if the role allows only a deallocation', true, 'failed', []],
  ])('%s', async (_, isOldRole, outcome, acts) => {
    await azure.startCluster({ workers: 1 })
    const error = { code: 'AuthorizationFailed', message: 'The client does not have authorization to perform action' }
    if (isOldRole)
      azure.arm.faults.add({ call: 'powerOff', count: null, effect: { kind: 'answer', status: 403, error } })
    await bed.startWorker()

    expect(await azure.roll({ pools: { worker: {} }, reboot: true })).toMatchObject({ result: { outcome } })
    expect(azure.acts()).toEqual(acts)
  })

  it('VMSS-07 refuses spares that an autoscale setting would delete, and names a forbidden check', async () => {
    await sets.startScaleSets({ workers: { capacity: 1 } })
    useNewImage(sets)
    const verdict = async (enabled: boolean) => {
      sets.arm.scaleSets.get('workers').autoscaleSetting = { enabled, maxima: [1] }
      const { refusals, warnings } = withSentences(await plan(sets.spec({ pools: { worker: {} } })))
      return { refusals, warnings }
    }

    expect(await verdict(false)).toEqual({ refusals: [], warnings: [] })
    expect((await verdict(true)).refusals).toEqual([
      expect.stringMatching(/workers-autoscale limits.*raise the maximum to 2/),
    ])
    expect(await sets.roll({ pools: { worker: {} } })).toMatchObject({ type: 'SettingsRefused' })
    expect(sets.acts()).toEqual([])

    const error = { code: 'AuthorizationFailed', message: 'The client does not have authorization to perform action' }
    sets.arm.faults.add({ call: 'listAutoscaleSettings', count: null, effect: { kind: 'answer', status: 403, error } })
    expect(await verdict(true)).toEqual({
      refusals: [],
      warnings: [expect.stringContaining('add Microsoft.Insights/autoscalesettings/read')],
    })
  })

  it('refuses to reimage an RKE2 node, but not to replace it', async () => {
    await sets.startScaleSets({ workers: { capacity: 1 } })
    const [name = ''] = sets.nodeNames()
    sets.cluster.kubelets.script(name, { kubeletVersion: 'v1.36.0+rke2r1' })
    await waitUntil(async () => JSON.stringify(await bed.node(name)).includes('+rke2'), { for: 'the version' })
    useNewImage(sets)
    const spec = sets.spec({ pools: { worker: {} } })

    const { refusals } = await plan({ ...spec, machines: { ...spec.machines, inPlace: 'reimage' } })

    expect(refusals).toEqual([expect.stringMatching(/node password.*remove machines.inPlace/)])
    expect((await plan(spec)).refusals).toEqual([])
  })
})
