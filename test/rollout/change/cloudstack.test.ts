import { expect, it } from 'vitest'
import { uuidOf } from '../../../simulation/cloudstack/bodies.ts'
import type { CloudStackOptions } from '../../../simulation/cloudstack/commands.ts'
import { CloudStackBed } from '../../support/cloudstack/cloudstack-bed.ts'
import { isCordoned, isReady, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'

const LARGE = { pools: { worker: { offering: 'large' } } }

describeRollout('a rollout of a CloudStack cluster', { keepsWorker: true }, (bed) => {
  const cloudStack = new CloudStackBed(bed)
  const acts = () => cloudStack.cloudStack.acts()

  async function expectClean(): Promise<void> {
    for (const node of await bed.nodes())
      expect([marksOf(node), isCordoned(node), isReady(node)]).toEqual([[], false, true])
  }

  it('B27, CKS-12 continues in Alert while a tolerated node is not Ready, and changes only VMs', async () => {
    await cloudStack.startCluster({ workers: 3 })
    bed.cluster.cloud.machine('w-3').offering = 'large'
    bed.cluster.kubelets.script('w-3', { neverReady: true })
    await untilReadiness(bed, 'w-3', false)
    await bed.startWorker()

    const end = await cloudStack.roll({ ...LARGE, preflight: { tolerateUnready: 1 } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 2 } } })
    expect(cloudStack.cloudStack.log.map(({ command, vm }) => `${command} ${vm}`)).toEqual(
      ['w-1', 'w-2'].flatMap((name) => ['stop', 'scale', 'start'].map((act) => `${act}VirtualMachine ${name}`)),
    )
  })

  it('B27 starts from Alert to give a node that is not Ready its old offering again', async () => {
    await cloudStack.startCluster({ workers: 2 })
    bed.cluster.cloud.machineChanges.subscribe(({ name, power, offering }) => {
      if (power === 'stopped') bed.cluster.kubelets.script(name, { neverReady: offering === 'large' })
    })
    await bed.startWorker()
    expect(await cloudStack.roll({ ...LARGE, verify: { timeout: '2s', settle: 0 } })).toMatchObject({ kind: 'failed' })

    expect(await cloudStack.roll({ pools: { worker: { offering: 'small' } } })).toMatchObject({ kind: 'completed' })
    await expectClean()
  })

  it('CKS-00 rolls control nodes and workers beside external etcd VMs that no pool lists', async () => {
    await cloudStack.startCluster({ control: 2, etcd: 3, workers: 1 })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { control: { offering: 'large' }, ...LARGE.pools } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 }, state: 'Running' } })
    expect(acts().filter((act) => act.includes(' e-'))).toEqual([])
  })

  it('B27, CKS-11 first starts a VM that is off, although the cluster is in Alert for this reason', async () => {
    await cloudStack.startCluster({ workers: 2 })
    bed.cluster.cloud.crash('w-2')
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 2 }, state: 'Running' } })
    expect(acts()).toEqual([
      ...['scaleVirtualMachine w-2', 'startVirtualMachine w-2'],
      ...['stop', 'scale', 'start'].map((act) => `${act}VirtualMachine w-1`),
    ])
    await expectClean()
  })

  it('B27, K1 stops no VM if CloudStack begins an upgrade during the drain', async () => {
    await cloudStack.startCluster({ workers: 1 })
    bed.beforeStep = async (step) => {
      if (step === 'stopMachine') bed.cluster.cloud.setClusterOperation(CLUSTER, 'Upgrading')
    }
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ type: 'PreflightFailed', message: expect.stringContaining('Upgrading') })
    expect(acts()).toEqual([])
    await expectClean()
  })

  it('CKS-01 accepts the id of an offering, and tries it after a quota has refused the first offering', async () => {
    await cloudStack.startCluster({ workers: 1 })
    const error = { code: 530, text: "Maximum amount of resources of Type = 'cpu' is exceeded" }
    const effect = { kind: 'jobFails', error } as const
    cloudStack.cloudStack.faults.add({ command: 'scaleVirtualMachine', offering: 'large', count: null, effect })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { offering: ['large', uuidOf('offering', 'huge')] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'huge', power: 'running' })
  })

  it('K2 starts the VM with the new offering if its disk cannot grow and the old offering was deleted', async () => {
    await cloudStack.startCluster({ workers: 1 }, { offeringDetails: { small: { state: 'Inactive' } } })
    const effect = { kind: 'jobFails', error: { code: 431, text: 'the VM has VM snapshots' } } as const
    cloudStack.cloudStack.faults.add({ command: 'resizeVolume', count: null, effect })
    await bed.startWorker()

    const end = await cloudStack.roll({
      machines: { provider: 'cloudstack', cluster: CLUSTER, allowOneWayChange: true },
      pools: { worker: { offering: 'large', rootDiskGiB: 80 } },
    })

    expect(end).toMatchObject({ kind: 'failed', message: expect.stringContaining('VM snapshots') })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'large', power: 'running' })
  })

  it('K2, CKS-01 restores the old offering if no host has room for the new one', async () => {
    await cloudStack.startCluster({ workers: 1 })
    const error = { code: 533, text: 'Unable to create a deployment for VM instance' }
    const effect = { kind: 'jobFails', error } as const
    cloudStack.cloudStack.faults.add({ command: 'startVirtualMachine', offering: 'large', count: null, effect })
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable' })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'small', power: 'running' })
    await expectClean()
  })

  it('K2 restores the old affinity groups if the hosts cannot satisfy the new ones', async () => {
    await cloudStack.startCluster({ workers: 2 }, { hosts: 1 })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { affinityGroups: ['spread-a'] } } })

    expect(end).toMatchObject({ kind: 'failed', type: 'CapacityUnavailable' })
    expect(end).toMatchObject({ message: expect.stringContaining('affinity groups') })
    await expectClean()
  })

  it('CKS-05 keeps the VM on its dedicated host when its other affinity groups change', async () => {
    const machine = { offering: 'small', rootDiskGiB: 50, affinityGroups: ['dedicated'] }
    await cloudStack.startCluster({ workers: 1, machine }, { hosts: 1, dedicatedHosts: 1 })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { affinityGroups: ['spread-a'] } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    await expectClean()
  })

  it('stops no VM for affinity groups that version 4.23 forbids, and does not store them', async () => {
    await cloudStack.startCluster({ workers: 1 }, { version: '4.23.0.0' })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { offering: 'large', affinityGroups: ['spread-a'] } } })

    const message = expect.stringContaining('updateKubernetesClusterAffinityGroups')
    expect([end, acts()]).toMatchObject([{ type: 'SettingsRefused', message }, []])
    expect(await cloudStack.roll(LARGE)).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
  })

  it('with a role that hides the version, changes nothing for good before the refused groups, and then omits them', async () => {
    await cloudStack.startCluster({ workers: 1 }, { version: '4.23.0.0' })
    const effect = { kind: 'error', error: { code: 432, text: 'the API is not available for the account' } } as const
    cloudStack.cloudStack.faults.add({ command: 'listCapabilities', count: null, effect })
    await bed.startWorker()
    const worker = { offering: 'large', rootDiskGiB: 80 }

    const end = await cloudStack.roll({ pools: { worker: { ...worker, affinityGroups: ['spread-a'] } } })

    expect(end).toMatchObject({ type: 'MachineFailed', message: expect.stringContaining('cannot be updated') })
    expect(acts()).toEqual(['stopVirtualMachine w-1', 'startVirtualMachine w-1'])
    expect(await cloudStack.roll({ pools: { worker } })).toMatchObject({ kind: 'completed' })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ ...worker, affinityGroups: [] })
  })

  it('CKS-17 waits until VMware reports that a stopped VM is off', async () => {
    await cloudStack.startCluster({ workers: 1 }, { powerLagMs: 1_500 })
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { offering: 'large', rootDiskGiB: 80 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(acts()).toEqual(
      ['stop', 'scale', 'start'].map((act) => `${act}VirtualMachine w-1`).toSpliced(2, 0, 'resizeVolume w-1'),
    )
  })

  it('B26 starts a VM again if the job succeeded, but the VM is still stopped', async () => {
    await cloudStack.startCluster({ workers: 1 })
    cloudStack.cloudStack.faults.add({ command: 'startVirtualMachine', count: 1, effect: { kind: 'noEffect' } })
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    const starts = cloudStack.cloudStack.log.filter(({ command }) => command === 'startVirtualMachine')
    expect(starts.map(({ effective }) => effective)).toEqual([false, true])
  })

  it('B26, K2 restores the old offering if the VM does not start with the new one', async () => {
    await cloudStack.startCluster({ workers: 1 })
    const effect = { kind: 'noEffect' } as const
    cloudStack.cloudStack.faults.add({ command: 'startVirtualMachine', offering: 'large', count: null, effect })
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'MachineFailed' })
    expect(end).toMatchObject({ message: expect.stringContaining('accepted 2 requests to start w-1') })
    expect(bed.cluster.cloud.machine('w-1')).toMatchObject({ offering: 'small', power: 'running' })
    await expectClean()
  })

  it('B26 stops and starts each VM once, although the management server restarts during each job', async () => {
    await cloudStack.startCluster({ workers: 2, delays: { stopMs: 100, changeMs: 100, startMs: 100 } })
    bed.cluster.cloud.machineChanges.subscribe(({ operation }) => {
      if (operation !== null) setTimeout(() => cloudStack.cloudStack.restart(), 20)
    })
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 2 }, state: 'Running' } })
    expect(acts()).toEqual(
      ['w-1', 'w-2'].flatMap((name) => ['stop', 'scale', 'start'].map((act) => `${act}VirtualMachine ${name}`)),
    )
  })

  it('CKS-00 refuses a VM that is a control node in CloudStack, but a worker in Kubernetes', async () => {
    await cloudStack.startCluster({ workers: 0 })
    bed.cluster.cloud.addMachine({ cluster: CLUSTER, name: 'prod-control-18a', type: 'worker', offering: 'small' })
    await bed.cluster.kubelets.untilReady()
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toMatchObject({ message: expect.stringContaining('has the type control in CloudStack') })
  })

  it('CKS-04 refuses a new size for a root disk whose offering has a fixed size', async () => {
    await cloudStack.startCluster({ workers: 1 })
    bed.cluster.cloud.machine('w-1').rootDiskFixed = 'fixed'
    await bed.startWorker()

    const end = await cloudStack.roll({ pools: { worker: { rootDiskGiB: 80 } } })

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(end).toMatchObject({ message: expect.stringContaining('its disk offering has a fixed size') })
    expect(acts()).toEqual([])
  })

  it.each<[string, CloudStackOptions, string | null, RegExp]>([
    ['B27 CloudStack upgrades the cluster', {}, 'Upgrading', /Upgrading/],
    ['B27 CloudStack scales the cluster', {}, 'Scaling', /Scaling/],
    ['Cluster API manages the cluster', { clusterType: 'ExternalManaged' }, null, /another tool manages/],
    ['the old offering was deleted', { offeringDetails: { small: { state: 'Inactive' } } }, null, /allowOneWayChange/],
  ])('%s: refuses the rollout, and changes nothing', async (_, options, state, says) => {
    await cloudStack.startCluster({}, options)
    bed.cluster.cloud.setClusterOperation(CLUSTER, state)
    await bed.startWorker()

    const end = await cloudStack.roll(LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'SettingsRefused', message: expect.stringMatching(says) })
    expect(acts()).toEqual([])
  })
})
