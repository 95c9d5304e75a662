import type { ComputeManagementClient, VirtualMachineScaleSetVM } from '@azure/arm-compute'
import { afterEach, describe, expect, it } from 'vitest'
import { ArmCloud, type ArmCloudOptions } from '../../../simulation/arm/arm-cloud.ts'
import type { NewScaleSet } from '../../../simulation/arm/scale-sets/new-scale-set.ts'
import { waitUntil } from '../../support/wait.ts'
import { allOf, computeClient, OFTEN } from './compute-client.ts'

const GROUP = 'rg-nodes'
const POOL = 'workers'
const D2 = 'Standard_D2s_v5'
const D4 = 'Standard_D4s_v5'
const IMAGE = { publisher: 'capz', offer: 'ubuntu', sku: '2404', version: '1.30.1' }

describe('scale sets of the simulated ARM API, used with the Azure SDK', () => {
  let arm: ArmCloud
  let compute: ComputeManagementClient

  afterEach(() => arm.close())

  async function start(pool: Partial<NewScaleSet> = {}, options: ArmCloudOptions = {}): Promise<void> {
    arm = new ArmCloud(options)
    await arm.start()
    arm.addScaleSet({ name: POOL, resourceGroup: GROUP, size: D2, capacity: 3, image: IMAGE, ...pool })
    compute = computeClient(arm)
  }

  const capacity = async () => (await compute.virtualMachineScaleSets.get(GROUP, POOL)).sku?.capacity
  const instances = () => allOf(compute.virtualMachineScaleSetVMs.list(GROUP, POOL, { expand: 'instanceView' }))
  const ids = async () => (await instances()).map(({ instanceId }) => Number(instanceId))
  const untilIds = (wanted: readonly number[]) =>
    waitUntil(async () => JSON.stringify(await ids()) === JSON.stringify(wanted), { for: `instances ${wanted}` })
  const scale = (to: number, options = {}) =>
    compute.virtualMachineScaleSets.update(GROUP, POOL, { sku: { capacity: to } }, { ...OFTEN, ...options })
  const remove = (...instanceIds: string[]) =>
    compute.virtualMachineScaleSets.deleteInstances(GROUP, POOL, { instanceIds }, OFTEN)

  it('shows the new capacity at once, and the state Updating until the instances are running', async () => {
    await start({}, { delays: { createMs: 3_600_000 } })

    const poller = scale(5)
    await poller.submitted()

    expect(await compute.virtualMachineScaleSets.get(GROUP, POOL)).toMatchObject({
      ...{ sku: { capacity: 5 }, provisioningState: 'Updating' },
    })
    expect((await instances()).map(({ provisioningState }) => provisioningState)).toEqual([
      ...['Succeeded', 'Succeeded', 'Succeeded', 'Creating', 'Creating'],
    ])
    arm.finishOperations()
    expect(await poller).toMatchObject({ sku: { capacity: 5 }, provisioningState: 'Succeeded' })
    expect((await instances()).map(powerOf)).toEqual(Array(5).fill('PowerState/running'))
  })

  it('VMSS-05 lowers the capacity when an instance is deleted, and never uses its id again', async () => {
    await start()

    await compute.virtualMachineScaleSetVMs.delete(GROUP, POOL, '1', OFTEN)
    await compute.virtualMachineScaleSetVMs.delete(GROUP, POOL, '1', OFTEN)

    expect(await capacity()).toBe(2)
    await scale(3)
    expect(await ids()).toEqual([0, 2, 3])
  })

  it('VMSS-05 creates deleted instances again if Azure scales automatically', async () => {
    await start()
    arm.scaleSets.get(POOL).autoscale = 3

    await remove('0')

    await untilIds([1, 2, 3])
    expect(await capacity()).toBe(3)
  })

  it('can show the old capacity for some time after a deletion', async () => {
    await start({}, { delays: { capacityLagMs: 3_600_000 } })

    await remove('0')

    expect([await capacity(), await ids()]).toEqual([3, [1, 2]])
    await scale(2)
    expect([await capacity(), await ids()]).toEqual([2, [1, 2]])
  })

  it('deletes the newest instances when the capacity decreases, but no protected ones', async () => {
    await start()
    const protectionPolicy = { protectFromScaleIn: true, protectFromScaleSetActions: false }
    const location = arm.settings.location
    await compute.virtualMachineScaleSetVMs.update(GROUP, POOL, '2', { location, protectionPolicy }, OFTEN)

    await scale(1)

    expect(await instances()).toMatchObject([{ instanceId: '2', protectionPolicy, latestModelApplied: true }])
  })

  it.each([
    ['the zone that has just lost an instance', 2, ['0'], 2, ['2', '3']],
    ['the first and the last zone', 3, [], 4, ['1', '2', '3', '2']],
  ])('breaks a tie against %s', async (_, capacity, deleted, raised, wanted) => {
    await start({ capacity, zones: ['1', '2', '3'] })
    for (const id of deleted) await remove(id)

    await scale(raised)

    expect((await instances()).map(({ zones }) => zones?.[0])).toEqual(wanted)
  })

  it('distributes instances evenly over the availability zones', async () => {
    await start({ capacity: 5, zones: ['1', '2'] })
    expect((await instances()).map(({ zones }) => zones?.[0])).toEqual(['1', '2', '1', '2', '1'])

    await scale(3)

    expect(await ids()).toEqual([0, 1, 2])
  })

  it('refuses a change that is based on an outdated version of the scale set', async () => {
    await start()
    const { etag = '' } = await compute.virtualMachineScaleSets.get(GROUP, POOL)
    arm.scaleSets.change(POOL, { capacity: 4 })

    await expect(scale(5, { ifMatch: etag })).rejects.toMatchObject({ statusCode: 412, code: 'PreconditionFailed' })

    expect(await capacity()).toBe(4)
  })

  it('applies a new model to existing instances in two steps: upgrade, then reimage', async () => {
    await start()
    arm.scaleSets.change(POOL, { size: D4, image: { ...IMAGE, version: '1.31.0' }, osDiskGiB: 128 })
    const seen = async () => {
      const { latestModelApplied, sku, storageProfile } = await compute.virtualMachineScaleSetVMs.get(GROUP, POOL, '0')
      const { imageReference, osDisk } = storageProfile ?? {}
      return [latestModelApplied, sku?.name, imageReference?.exactVersion, osDisk?.diskSizeGB]
    }
    expect(await seen()).toEqual([false, D2, '1.30.1', 64])

    await compute.virtualMachineScaleSets.updateInstances(GROUP, POOL, { instanceIds: ['0'] }, OFTEN)
    expect(await seen()).toEqual([true, D4, '1.30.1', 64])
    await compute.virtualMachineScaleSetVMs.reimage(GROUP, POOL, '0', OFTEN)

    expect(await seen()).toEqual([true, D4, '1.31.0', 128])
  })

  it('refuses a second upgrade of instances while the first one is in progress', async () => {
    await start({}, { delays: { updateMs: 3_600_000 } })
    const upgrade = (id: string) =>
      compute.virtualMachineScaleSets.updateInstances(GROUP, POOL, { instanceIds: [id] }, OFTEN)
    const first = upgrade('0')
    await first.submitted()

    await expect(upgrade('1')).rejects.toMatchObject({ statusCode: 409, code: 'Conflict' })

    arm.finishOperations()
    await first
  })

  it('deletes extra instances after an overprovisioned scale-out, which leaves gaps between the ids', async () => {
    await start({ capacity: 4, overprovision: true }, { delays: { createMs: 0, deleteMs: 100 } })
    expect(await ids()).toEqual([1, 3, 4, 5])

    const poller = scale(5)
    await waitUntil(
      () => arm.scaleSets.instances(POOL).some(({ power, instance }) => power === 'running' && instance.id === 6),
      {
        for: 'the extra instance',
      },
    )
    await poller

    expect(await ids()).toEqual([1, 3, 4, 5, 7])
  })

  it('keeps the new capacity and a failed instance if Azure has no hardware for the VM size', async () => {
    await start()
    const error = { code: 'AllocationFailed', message: 'Allocation failed.' }
    arm.faults.add({ call: 'updateScaleSet', size: D2, count: 1, effect: { kind: 'operationFails', error } })

    await expect(scale(4)).rejects.toThrow('AllocationFailed')

    expect(await capacity()).toBe(4)
    expect((await instances()).at(-1)).toMatchObject({ provisioningState: 'Failed' })
    expect((await instances()).map(powerOf).at(-1)).toBe('PowerState/deallocated')
  })

  it('keeps the instance and the capacity if Azure cannot delete the instance', async () => {
    await start()
    const error = { code: 'InternalExecutionError', message: 'An internal execution error occurred.' }
    arm.faults.add({ call: 'deleteInstances', vm: `${POOL}_0`, count: 1, effect: { kind: 'operationFails', error } })

    await expect(remove('0')).rejects.toThrow('InternalExecutionError')

    expect([await capacity(), await ids()]).toEqual([3, [0, 1, 2]])
    expect(arm.log.acts()).toEqual([])
  })

  it('refuses a capacity that exceeds the quota', async () => {
    await start({}, { limits: { cores: 7 } })

    await expect(scale(4)).rejects.toMatchObject({
      ...{ statusCode: 409, code: 'OperationNotAllowed' },
      message: expect.stringContaining('Current Limit: 7, Current Usage: 6, Additional Required: 2'),
    })

    expect(await capacity()).toBe(3)
  })

  it('VMSS-06 announces a deletion to the instance before the instance stops', async () => {
    const terminateNotificationProfile = { enable: true, notBeforeTimeout: 'PT5M' }
    const properties = { virtualMachineProfile: { scheduledEventsProfile: { terminateNotificationProfile } } }
    await start({ properties }, { delays: { terminateMs: 3_600_000 } })

    const deletion = remove('0')
    await deletion.submitted()

    expect((await instances())[0]).toMatchObject({ instanceId: '0', provisioningState: 'Deleting' })
    expect(arm.vm(`${POOL}_0`).power).toBe('running')
    arm.finishOperations()
    await deletion
    expect(await ids()).toEqual([1, 2])
  })

  it('reports the last rolling upgrade by Azure, or status 404 if there was none', async () => {
    await start()
    const latest = () => compute.virtualMachineScaleSetRollingUpgrades.getLatest(GROUP, POOL)
    await expect(latest()).rejects.toMatchObject({ statusCode: 404 })

    arm.scaleSets.get(POOL).rollingUpgrade = 'RollingForward'

    expect(await latest()).toMatchObject({ runningStatus: { code: 'RollingForward' } })
  })

  it('lists VMs of a Flexible scale set as ordinary VMs', async () => {
    await start()
    arm.addScaleSet({ name: 'flex', resourceGroup: GROUP, size: D2, capacity: 0, orchestrationMode: 'Flexible' })
    arm.addVm({ name: 'flex_1a2b3c4d', resourceGroup: GROUP, size: D2, flexibleScaleSet: 'flex' })

    const set = await compute.virtualMachineScaleSets.get(GROUP, 'flex')

    expect(set).toMatchObject({ orchestrationMode: 'Flexible', sku: { capacity: 1 } })
    expect(await allOf(compute.virtualMachines.list(GROUP))).toMatchObject([
      { name: 'flex_1a2b3c4d', virtualMachineScaleSet: { id: set.id } },
    ])
  })
})

function powerOf({ instanceView }: VirtualMachineScaleSetVM): string | undefined {
  return instanceView?.statuses?.find(({ code }) => code?.startsWith('PowerState/'))?.code
}
