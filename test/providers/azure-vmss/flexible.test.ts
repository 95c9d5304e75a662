import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import { addScaleSet, addVm, machinesOn, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { aChange } from '../../support/builders.ts'
import { ended, signal } from '../machines-contract.ts'

describe('a Flexible scale set', () => {
  let arm: ArmCloud

  beforeEach(async () => {
    arm = await startArm({ pageSize: 1 })
    addScaleSet(arm, 'Flex', { orchestrationMode: 'Flexible', capacity: 2 })
    addVm(arm, 'bastion')
  })
  afterEach(() => arm.close())

  it('VMSS-01, VMSS-09 has its own VMs as machines, which are compared with its model', async () => {
    const machines = scaleSetsOn(arm)
    await ended(
      machines,
      await machines.setModel(await machines.group('flex', signal()), { imageVersion: '13.1.0' }, signal()),
    )

    const found = (await machines.list(signal())).machines

    expect(found).toMatchObject(
      arm.scaleSets.instances('Flex').map((vm) => ({
        providerId: expect.stringContaining(`Microsoft.Compute/virtualMachines/${vm.name}`),
        power: 'running',
        group: { behind: [{ kind: 'imageVersion', has: '13.0.1', wants: '13.1.0' }] },
      })),
    )
    expect(await machines.get(found[0]?.id ?? '', signal())).toEqual(found[0])
  })

  it('VMSS-05 loses only the deleted VM, also after a repeated request or one for another VM', async () => {
    const [first = '', second] = (await scaleSetsOn(arm).list(signal())).machines.map(({ id }) => id)
    const machines = scaleSetsOn(arm)

    for (const id of [first, first, 'flex/bastion']) await ended(machines, await machines.remove(id, signal()))

    expect((await machines.list(signal())).machines).toMatchObject([{ id: second }])
    expect(await machines.group('flex', signal())).toMatchObject({ capacity: 1 })
    expect(arm.vm('bastion').power).toBe('running')
  })

  it('VMSS-13 reports how the providerIDs of its VMs begin', async () => {
    const { machines, groups } = await scaleSetsOn(arm).list(signal())

    const starts = machines.map(({ providerId }) => providerId?.toLowerCase().replace(/[0-9a-f]+$/, ''))
    expect(starts).toEqual([0, 1].map(() => groups[0]?.providerIdPrefix))
  })

  it('counts beside a Uniform scale set only if the spec names it', async () => {
    addScaleSet(arm, 'uniform', { capacity: 1 })

    expect((await scaleSetsOn(arm).list(signal())).machines).toHaveLength(1)
    expect((await scaleSetsOn(arm, { scaleSets: ['uniform', 'flex'] }).list(signal())).machines).toHaveLength(3)
  })

  it('is refused if it has no model', async () => {
    arm.scaleSets.get('Flex').properties = { orchestrationMode: 'Flexible' }

    await expect(scaleSetsOn(arm).list(signal())).rejects.toThrow(/Flex has no model.*azure-vm/)
  })

  it('keeps its model with the provider azure-vm, and the plan warns about this', async () => {
    const machines = machinesOn(arm)
    const wants = { offering: 'Standard_D4s_v3', rootDiskGiB: null, affinityGroups: null }
    const changes = (await machines.list(signal())).machines.map((machine) => aChange(machine, wants))

    const { warnings } = await machines.together(changes, signal())

    expect(warnings).toContainEqual(expect.stringContaining('the model of scale set flex does not change'))
  })
})
