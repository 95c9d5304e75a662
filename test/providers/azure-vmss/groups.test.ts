import { afterEach, describe, expect, it } from 'vitest'
import type { ArmCloud, ArmCloudOptions } from '../../../simulation/arm/arm-cloud.ts'
import type { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { ended, kindOf, signal } from '../machines-contract.ts'

const WORKERS = 'workers'

describe('a scale set', () => {
  let arm: ArmCloud
  let machines: AzureVmssMachines

  afterEach(() => arm.close())

  async function start(options: ArmCloudOptions = {}): Promise<void> {
    arm = await startArm(options)
    machines = scaleSetsOn(arm)
    addScaleSet(arm, WORKERS)
  }

  const ids = () => arm.scaleSets.instances(WORKERS).map(({ instance }) => instance.id)
  const writes = () => arm.log.all().filter(({ method }) => method !== 'GET')

  it('VMSS-05 gets an absolute capacity, and every other setting keeps its value', async () => {
    await start()
    const group = await machines.group(WORKERS, signal())

    expect(group).toEqual({
      ...{ id: WORKERS, capacity: 3, version: expect.stringMatching(/^"\d+"$/), operation: null },
      model: { offering: 'Standard_D2s_v3', rootDiskGiB: 64, imageVersion: '13.0.1' },
      providerIdPrefix: expect.stringMatching(/\/virtualmachinescalesets\/workers\/virtualmachines\/$/),
    })
    expect(await ended(machines, await machines.setCapacity(group, 5, signal()))).toEqual({ kind: 'done' })

    expect(ids()).toEqual([0, 1, 2, 3, 4])
    expect(writes().map(({ body, headers }) => [body, headers['if-match']])).toEqual([
      [{ sku: { name: 'Standard_D2s_v3', tier: 'Standard', capacity: 5 } }, group.version],
    ])
    expect(await machines.group(WORKERS, signal())).toMatchObject({ capacity: 5, operation: null })
  })

  it('VMSS-01 gets a new model, and keeps its capacity and the rest of the model', async () => {
    await start()
    const gallery = '/subscriptions/s/resourceGroups/g/providers/Microsoft.Compute/galleries/g/images/node'
    addScaleSet(arm, 'gallery', { capacity: 1, image: { id: `${gallery}/versions/1.30.1` } })
    const change = { offering: 'Standard_D4s_v3', rootDiskGiB: 128, imageVersion: '1.31.0' }

    for (const id of [WORKERS, 'gallery']) {
      const group = await machines.group(id, signal())
      expect(await ended(machines, await machines.setModel(group, change, signal()))).toEqual({ kind: 'done' })
      expect(await machines.group(id, signal())).toMatchObject({ capacity: group.capacity, model: change })
    }

    const { virtualMachineProfile } = arm.scaleSets.get('gallery').properties
    expect(virtualMachineProfile).toMatchObject({
      storageProfile: { imageReference: { id: `${gallery}/versions/1.31.0` } },
      osProfile: { adminUsername: 'azureuser' },
    })
    expect(ids()).toEqual([0, 1, 2])
  })

  it('reports its operation while Azure creates instances', async () => {
    await start({ delays: { createMs: 3_600_000 } })

    await machines.setCapacity(await machines.group(WORKERS, signal()), 4, signal())

    expect(await machines.group(WORKERS, signal())).toMatchObject({ capacity: 4, operation: 'updating' })
  })

  it('VMSS-05 keeps its capacity if another client has changed the scale set since noderoll read it', async () => {
    await start()
    const group = await machines.group(WORKERS, signal())
    arm.scaleSets.change(WORKERS, { capacity: 4 })
    arm.finishOperations()

    expect(await kindOf(machines.setCapacity(group, 5, signal()))).toBe('conflict')
    expect(writes()).toEqual([])

    const fresh = await machines.group(WORKERS, signal())
    arm.onRequest({ call: 'updateScaleSet' }, () => arm.scaleSets.change(WORKERS, { capacity: 6 }), 'arrival')
    expect(await kindOf(machines.setCapacity(fresh, 5, signal()))).toBe('conflict')
    expect(arm.scaleSets.get(WORKERS).capacity).toBe(6)
  })

  it('VMSS-05 keeps its capacity if an instance was deleted since, even if its version is the same', async () => {
    await start()
    const group = await machines.group(WORKERS, signal())
    arm.scaleSets.get(WORKERS).capacity = 2

    expect(await kindOf(machines.setCapacity(group, 4, signal()))).toBe('conflict')
  })

  it('reports missing capacity and quota as such, and creates nothing', async () => {
    await start({ limits: { cores: 6 } })
    const group = await machines.group(WORKERS, signal())

    expect(await kindOf(machines.setCapacity(group, 4, signal()))).toBe('capacity')
    const error = { code: 'AllocationFailed', message: 'We do not have sufficient capacity' }
    arm.faults.add({ call: 'updateScaleSet', count: 1, effect: { kind: 'operationFails', error } })
    expect(await ended(machines, await machines.setCapacity(group, 3, signal()))).toMatchObject({ kind: 'capacity' })
    expect(ids()).toEqual([0, 1, 2])
  })

  it('VMSS-05 loses exactly the instance that noderoll deletes, and a second deletion succeeds', async () => {
    await start()

    for (const _ of [1, 2]) await ended(machines, await machines.remove('workers/1', signal()))

    expect(ids()).toEqual([0, 2])
    expect(await machines.group(WORKERS, signal())).toMatchObject({ capacity: 2 })
    expect(arm.log.acts(false)).toEqual(['deleteInstances workers_1', 'deleteInstances workers_1'])
    expect(await machines.remove('deleted-scale-set/1', signal())).toBeNull()
  })

  it('reports a scale set that does not exist as not found', async () => {
    await start()

    expect(await kindOf(machines.group('others', signal()))).toBe('notFound')
  })
})
