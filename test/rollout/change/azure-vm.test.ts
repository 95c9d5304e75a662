import { expect, it } from 'vitest'
import { AzureBed, D2, D4 } from '../../support/azure/azure-bed.ts'
import { GROUP } from '../../support/azure/stand-in.ts'
import { notesOf } from '../../support/plan-sentences.ts'
import { eventsOn, untilReadiness } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { storedSettings } from '../../support/rollout/story-world.ts'

const SLOW = { deallocateMs: 150, startMs: 150, updateMs: 100, diskMs: 50, bootMs: 50 }

describeRollout('a rollout on Azure VMs', { keepsWorker: true }, (bed) => {
  const azure = new AzureBed(bed)

  it('B18, CKS-11 first rolls the VM that was shut down from its operating system, and deallocates it before the resize', async () => {
    await azure.startCluster({ delays: SLOW })
    azure.arm.change('w-2', (vm) => {
      vm.power = 'stopped'
    })
    await untilReadiness(bed, 'w-2', false)
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-2', 'w-1'] }, state: 'Running' },
    })
    expect(azure.acts(false)).toEqual(
      ['w-2', 'w-1'].flatMap((name) => [`deallocate ${name}`, `updateVm ${name}`, `start ${name}`]),
    )
  })

  it('CKS-21 records the total CPU and memory of the new VM sizes', async () => {
    await azure.startCluster()
    await bed.startWorker()

    await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(JSON.parse((await bed.record())?.capacity ?? 'null')).toMatchObject({
      cpu: 8,
      memoryMiB: 32_768,
    })
  })

  it('CKS-06 clusterStatus reports the stored settings and the out-of-date VMs, and changes nothing in Azure', async () => {
    await azure.startCluster()
    await bed.startWorker()
    await azure.roll({ pools: { worker: { offering: D4 } }, rollout: false })
    const { cluster, kubernetes, machines } = azure.spec()

    const status = await bed.endOf(await bed.startType('clusterStatus', { cluster, kubernetes, machines }))

    expect(status).toMatchObject({
      kind: 'completed',
      result: { pools: [{ pool: 'worker', outOfDate: 2, settings: { offerings: [D4], rootDiskGiB: 64 } }] },
    })
    expect(azure.acts(false)).toEqual([])
  })

  it('B18, CKS-17 resizes a VM with one PATCH after deallocation if its current hardware does not offer the new size', async () => {
    await azure.startCluster({ delays: SLOW, workers: 1, clusterSizes: [D2] })
    await bed.startWorker()

    const end = await azure.roll({ pools: { worker: { offering: D4 } } })

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { names: ['w-1'] } } })
    const told = azure.arm.log.all().filter(({ vm }) => vm === 'w-1')
    expect(told.some(({ method, call }) => method === 'PUT' || call === 'powerOff')).toBe(false)
    const patches = told.filter(({ method }) => method === 'PATCH')
    expect(patches.map(({ body }) => body)).toEqual([{ properties: { hardwareProfile: { vmSize: D4 } } }])
    // noderoll must read the VM before each change, and continue only if the VM has the required power state.
    expect(powersSeenBefore('updateVm')).toContain('PowerState/deallocated')
    expect(powersSeenBefore('start')).toContain('PowerState/deallocated')
    const start = told.findIndex(({ call }) => call === 'start')
    const running = told.slice(start).filter(({ call }) => call === 'getVm')
    expect(JSON.stringify(running.map(({ answerBody }) => answerBody))).toContain('PowerState/running')
  })

  /**
   * Returns the power state from noderoll's last `getVm` request before the first `call` request. `call` is, for
   * example, `updateVm`.
   */
  function powersSeenBefore(call: string): string[] {
    const all = azure.arm.log.all()
    const at = all.findIndex((request) => request.call === call)
    const view = all.slice(0, at).findLast((request) => request.call === 'getVm')
    return JSON.stringify(view?.answerBody).match(/PowerState\/\w+/g) ?? []
  }

  it('CKS-10 rolls VMs with an unlisted size, a smaller disk or no placement group, and refuses to shrink a disk', async () => {
    await azure.startCluster({
      workers: 0,
      prepare: (arm) => arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' }),
    })
    const placementGroup = `/subscriptions/${azure.arm.settings.subscriptionId}/resourceGroups/${GROUP.toUpperCase()}/providers/Microsoft.Compute/proximityPlacementGroups/PPG-A`
    const right = { size: D4, osDiskGiB: 128, placementGroup }
    azure.cluster.addVm('right', right)
    azure.cluster.addVm('second', { ...right, size: 'Standard_DS2_v2' })
    azure.cluster.addVm('larger', { ...right, osDiskGiB: 256 })
    azure.cluster.addVm('small', { ...right, size: D2 })
    azure.cluster.addVm('tight', { ...right, osDiskGiB: 64 })
    const { placementGroup: _, ...apart } = right
    azure.cluster.addVm('apart', apart)
    const names = ['right', 'second', 'larger', 'small', 'tight', 'apart']
    await azure.cluster.kubelets.untilReady(names)
    await bed.startWorker()

    const end = await azure.roll({
      pools: { worker: { offering: [D4, 'Standard_DS2_v2'], rootDiskGiB: 128, affinityGroups: ['ppg-a'] } },
    })

    // noderoll refuses the rollout, because it cannot shrink the disk of the VM `larger`.
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringMatching(/larger/),
    })
    azure.arm.osDisk('larger').sizeGiB = 128
    const again = await azure.roll({
      pools: { worker: { offering: [D4, 'Standard_DS2_v2'], rootDiskGiB: 128, affinityGroups: ['ppg-a'] } },
    })
    expect(again).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['apart', 'small', 'tight'] } },
    })
    expect(azure.acts()).toEqual([
      ...['deallocate apart', 'updateVm apart', 'start apart'],
      ...['deallocate small', 'updateVm small', 'start small'],
      ...['deallocate tight', 'updateDisk tight', 'start tight'],
    ])
  })

  it('CKS-26 returns a warning and writes an event if the root file system of a node does not grow with its disk', async () => {
    await azure.startCluster({ delays: SLOW })
    azure.cluster.kubelets.script('w-2', { rootFsDoesNotGrow: true })
    await bed.startWorker()
    const storage = async (name: string) =>
      Number.parseInt((await bed.node(name)).status.capacity['ephemeral-storage'] ?? '', 10)
    const before = await storage('w-1')

    const end = await azure.roll({ pools: { worker: { rootDiskGiB: 128 } } })

    expect(end).toMatchObject({
      kind: 'completed',
      result: {
        outcome: 'done',
        warnings: [expect.stringMatching(/RootFsNotGrown: the disk of w-2 grew to 128 GiB/)],
      },
    })
    expect(await storage('w-1')).toBeGreaterThan(before * 1.9)
    expect(await storage('w-2')).toBe(before)
    expect(await eventsOn(bed, 'w-2')).toContain('RootFsNotGrown')
  })

  it('CKS-26 moves a VM to its new placement group when the VM starts', async () => {
    await azure.startCluster({
      workers: 1,
      prepare: (arm) => arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' }),
    })
    await bed.startWorker()
    const placed: string[][] = []
    azure.arm.onRequest({ call: 'start' }, () => void placed.push(azure.arm.machine('w-1').placement), 'arrival')

    await azure.roll({ pools: { worker: { affinityGroups: ['ppg-a'] } } })

    expect(placed).toEqual([[]])
    expect(azure.arm.machine('w-1').placement).toEqual([expect.stringMatching(/ppg-a$/)])
  })

  it('CKS-05 refuses a dedicated host group in the settings, and ignores the host group that a VM already has', async () => {
    await azure.startCluster({
      workers: 1,
      prepare: (arm) => {
        arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' })
        arm.addHostGroup({ resourceGroup: GROUP, name: 'reserved' })
      },
    })
    const id = `/subscriptions/${azure.arm.settings.subscriptionId}/resourceGroups/${GROUP}/providers/Microsoft.Compute/hostGroups/reserved`
    azure.arm.change('w-1', (vm) => Object.assign(vm, { hostGroup: id }))
    await bed.startWorker()

    const refused = await azure.roll({ pools: { worker: { affinityGroups: ['reserved'] } } })
    const moved = await azure.roll({ pools: { worker: { affinityGroups: ['ppg-a'] } } })
    const again = await azure.roll({ pools: { worker: { affinityGroups: ['ppg-a'] } } })

    expect(refused).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringContaining('reserves dedicated hardware'),
    })
    expect(moved).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    expect(again).toMatchObject({ kind: 'completed', result: { done: { count: 0 } } })
    expect(azure.arm.vm('w-1').hostGroup).toBe(id)
    expect((await storedSettings(bed)).worker?.affinityGroups).toEqual(['ppg-a'])
  })

  it.each<[string, object, object]>([
    ['the disk would shrink', {}, { rootDiskGiB: 32 }],
    ['the disk is ephemeral', { ephemeral: true }, { rootDiskGiB: 128 }],
  ])('CKS-04 refuses a new disk size if %s, but stores it if rollout is false', async (_, vm, pool) => {
    await azure.startCluster({ workers: 1, vm })
    await bed.startWorker()

    const refused = await azure.roll({ pools: { worker: pool } })
    const stored = await azure.roll({ pools: { worker: pool }, rollout: false })
    // noderoll cannot apply the stored disk size to this VM, so this rollout skips the pool.
    const skipped = await azure.roll({ pools: {} })

    expect(refused).toMatchObject({ kind: 'failed', type: 'SettingsRefused' })
    expect(stored).toMatchObject({ kind: 'completed', result: { outcome: 'stored' } })
    const outcome = 'ephemeral' in vm ? 'incomplete' : 'done'
    expect(skipped).toMatchObject({ result: { outcome, done: { count: 0 }, state: 'Running' } })
    expect(azure.acts(false)).toEqual([])
  })

  it('CKS-04 refuses a size if all VMs together exceed the quota; the plan warns about temp disks and public IPs', async () => {
    await azure.startCluster({ limits: { cores: 6 } })
    await bed.startWorker()

    const one = await azure.roll({ pools: { worker: { offering: D4 } } })
    const plan = await (
      await bed.startType('planRollout', azure.spec({ pools: { worker: { offering: D4 } } }))
    ).result()

    expect(one).toMatchObject({
      kind: 'failed',
      type: 'SettingsRefused',
      message: expect.stringMatching(/quota cores in southcentralus: 4 of 6 cores are in use and 4 more are needed/),
    })
    expect(notesOf(plan)).toEqual(
      expect.arrayContaining([expect.stringContaining('temp disk'), expect.stringContaining('public IP')]),
    )
    expect(azure.acts(false)).toEqual([])
  })

  it('CKS-08, CKS-13, CKS-18 rolls three control-plane VMs one at a time, the etcd leader last', async () => {
    // noderoll rolls c-1 last, because c-1 is the etcd leader.
    const order = ['c-2', 'c-3', 'c-1']
    await azure.startCluster({ control: 3, workers: 1, delays: SLOW })
    await bed.startWorker()

    const end = await azure.roll({ pools: { control: { offering: D4 } }, batchTimeout: '120s' })

    expect(end).toMatchObject({
      kind: 'completed',
      result: { done: { names: order }, state: 'Running' },
    })
    expect(azure.acts()).toEqual(order.flatMap((name) => [`deallocate ${name}`, `updateVm ${name}`, `start ${name}`]))
  })
})
