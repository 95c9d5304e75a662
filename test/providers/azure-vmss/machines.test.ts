import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { matchMachines } from '../../../src/core/cluster/membership.ts'
import type { AzureVmssMachines } from '../../../src/providers/azure-vmss/machines.ts'
import { addScaleSet, GROUP, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { aNode } from '../../support/builders.ts'
import { signal, theMachine } from '../machines-contract.ts'

describe('the machines of Azure scale sets', () => {
  let arm: ArmCloud
  let machines: AzureVmssMachines

  beforeEach(async () => {
    arm = await startArm()
    machines = scaleSetsOn(arm)
  })
  afterEach(() => arm.close())

  const listed = async (provider = machines) => (await provider.list(signal())).machines.map(({ id }) => id)

  it('combine an instance, its power state, its size and its scale set', async () => {
    addScaleSet(arm, 'Workers', { capacity: 1, osDiskGiB: 128 })

    const [machine] = (await machines.list(signal())).machines

    expect(machine).toEqual({
      id: 'workers/0',
      name: 'workers000000',
      providerId: `azure:///subscriptions/${arm.settings.subscriptionId}/resourceGroups/${GROUP}/providers/Microsoft.Compute/virtualMachineScaleSets/Workers/virtualMachines/0`,
      power: 'running',
      operation: null,
      offering: 'Standard_D2s_v3',
      rootDiskGiB: 128,
      rootDiskFixed: null,
      affinityGroups: [],
      hasTempDisk: true,
      cpu: 2,
      memoryMiB: 8192,
      group: { id: 'workers', updatesBy: 'replace', imageVersion: '13.0.1', behind: [] },
    })
    expect(await theMachine(machines, 'workers/0')).toEqual(machine)
  })

  it('VMSS-09, B22 match their Nodes by providerID, in any letter case', async () => {
    addScaleSet(arm, 'workers', { capacity: 12 })
    const instance = arm.scaleSets.instances('workers').find((one) => one.instance.id === 11)
    if (instance === undefined) throw new Error('there is no instance 11')
    const node = aNode('workers00000b', { providerId: arm.providerIdOf(instance).toUpperCase() })

    const matches = matchMachines([node], (await machines.list(signal())).machines)

    expect(matches.get('workers00000b')).toMatchObject([{ id: 'workers/11', name: 'workers00000b' }])
  })

  it('VMSS-01 differ from a changed model, but new machines do not', async () => {
    const image = { publisher: 'capz', offer: 'ubuntu', sku: '2404' }
    addScaleSet(arm, 'workers', { capacity: 1, image: { ...image, version: '1.30.1' }, tags: { team: 'a' } })

    arm.scaleSets.change('workers', { image: { ...image, version: '1.31.0' }, size: 'Standard_D4s_v3' })
    arm.scaleSets.change('workers', { capacity: 2 })
    arm.finishOperations()

    const differences = [
      { kind: 'offerings', has: 'Standard_D2s_v3', wants: ['Standard_D4s_v3'] },
      { kind: 'imageVersion', has: '1.30.1', wants: '1.31.0' },
    ]
    expect((await machines.list(signal())).machines).toMatchObject([
      { group: { behind: differences } },
      { group: { behind: [] } },
    ])
  })

  it('are listed together with their scale sets, also with those that have no instance', async () => {
    addScaleSet(arm, 'workers', { capacity: 1 })
    addScaleSet(arm, 'empty', { capacity: 0 })

    const listing = await machines.list(signal())

    expect(listing.machines).toMatchObject([{ group: { id: 'workers' } }])
    expect(listing.groups.map(({ id, capacity }) => `${id} ${capacity}`).sort()).toEqual(['empty 0', 'workers 1'])
  })

  it('are up to date if only a setting differs that needs no new machine', async () => {
    addScaleSet(arm, 'workers', { capacity: 1 })
    arm.scaleSets.change('workers', { tags: { team: 'a' } })

    expect((await machines.list(signal())).machines).toMatchObject([{ group: { behind: [] } }])
    const answer = arm.log.all().find(({ call }) => call === 'listInstances')?.answerBody
    expect(answer).toMatchObject({ value: [{ properties: { latestModelApplied: false } }] })
  })

  it('are null after their deletion, and if the id is not that of an instance', async () => {
    addScaleSet(arm, 'workers', { capacity: 1 })
    arm.scaleSets.deleteInstances('workers', [0])
    arm.finishOperations()

    for (const id of ['workers/0', 'workers/7', 'others/0', 'workers', 'no-such-machine'])
      expect(await machines.get(id, signal())).toBeNull()
  })

  it('need one request for each scale set, and one for the list of scale sets', async () => {
    for (const name of ['a', 'b']) addScaleSet(arm, name)
    await machines.list(signal())
    arm.log.clear()

    expect(await listed()).toEqual(['a/0', 'a/1', 'a/2', 'b/0', 'b/1', 'b/2'])

    expect(arm.log.all().map(({ call }) => call)).toEqual(['listScaleSets', 'listInstances', 'listInstances'])
  })

  it('belong to the scale sets that the spec selects by name or tag', async () => {
    addScaleSet(arm, 'a', { capacity: 1, tags: { Cluster: 'prod' } })
    addScaleSet(arm, 'b', { capacity: 1 })

    expect(await listed()).toEqual(['a/0', 'b/0'])
    expect(await listed(scaleSetsOn(arm, { scaleSets: ['B'] }))).toEqual(['b/0'])
    const tagged = scaleSetsOn(arm, { tag: 'cluster=prod' })
    expect(await listed(tagged)).toEqual(['a/0'])
    expect(await tagged.get('b/0', signal())).toBeNull()
    await expect(listed(scaleSetsOn(arm, { scaleSets: ['a', 'c'] }))).rejects.toThrow(
      `resource group ${GROUP} has no scale set c; correct machines.scaleSets`,
    )
  })

  it('keep the message of Azure if it refuses a list', async () => {
    const details = [{ code: 'Denied', message: 'Microsoft.Compute/virtualMachineScaleSets/read is missing.' }]
    const error = { code: 'AuthorizationFailed', message: 'Not allowed.', details }
    arm.faults.add({ call: 'listScaleSets', count: 1, effect: { kind: 'answer', status: 403, error } })

    await expect(listed()).rejects.toThrow(
      '403 AuthorizationFailed: Not allowed. Microsoft.Compute/virtualMachineScaleSets/read is missing. Grant the roles of docs/azure.md#roles',
    )
  })
})
