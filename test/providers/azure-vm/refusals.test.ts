import { afterEach, describe, expect, it } from 'vitest'
import type { ArmCloud, ArmCloudOptions } from '../../../simulation/arm/arm-cloud.ts'
import type { ArmSku } from '../../../simulation/arm/arm-skus.ts'
import type { NewVm } from '../../../simulation/arm/new-vm.ts'
import type { MachineType } from '../../../src/core/model/machine.ts'
import type { MachineWants } from '../../../src/ports/machines.ts'
import type { AzureVmMachines } from '../../../src/providers/azure-vm/machines.ts'
import { addVm, GROUP, machinesOn, REGION, SKUS, startArm } from '../../support/azure/stand-in.ts'
import { aChange } from '../../support/builders.ts'
import { ended, signal, theMachine } from '../machines-contract.ts'

let arm: ArmCloud
let machines: AzureVmMachines

afterEach(() => arm.close())

async function start(options: ArmCloudOptions = {}, provider: Record<string, unknown> = {}): Promise<void> {
  arm = await startArm(options)
  machines = machinesOn(arm, provider)
}

async function refused(name: string, wants: Partial<MachineWants>): Promise<string[]> {
  return machines.refusals(aChange(await theMachine(machines, name), wants), signal())
}

describe('the checks of Azure settings before a rollout', () => {
  it.each<{ why: string; vm?: Partial<NewVm>; offering: string; says: RegExp; location?: string }>([
    { why: 'a size as the portal shows it', offering: 'D4s_v3', says: /write Standard_D4s_v3/ },
    { why: 'an unknown size', offering: 'Standard_D99', says: /no VM size Standard_D99 in southcentralus/ },
    {
      why: 'a size in another letter case',
      offering: 'standard_d4s_V3',
      says: /write it as Standard_D4s_v3/,
    },
    {
      why: 'a size restricted in the region',
      location: 'eastus',
      vm: { size: 'Standard_D2_v2', generation: 'V1' },
      offering: 'Standard_D13_v2_Promo',
      says: /is not available in eastus \(NotAvailableForSubscription\)/,
    },
    {
      why: 'a size restricted in the zone',
      location: 'eastus',
      vm: { size: 'Standard_D2_v2', generation: 'V1', zone: '2' },
      offering: 'Standard_NV6',
      says: /Standard_NV6 is not available in zone 2 of eastus/,
    },
    {
      why: 'a size that the zone of the VM does not offer',
      vm: { size: 'Standard_D128ds_v6', zone: '1', diskController: 'NVMe' },
      offering: 'Standard_D2as_v6',
      says: /Standard_D2as_v6 is not available in zone 1/,
    },
    {
      why: 'another CPU architecture',
      offering: 'Standard_D16plds_v5',
      says: /is for Arm64, but the VM's image is for x64/,
    },
    {
      why: 'another VM generation',
      vm: { generation: 'V2' },
      offering: 'Standard_A0',
      says: /cannot boot a generation 2 VM/,
    },
    {
      why: 'a missing temp disk with Windows',
      vm: { osType: 'Windows' },
      offering: 'Standard_D2_v5',
      says: /lacks a local temp disk, but the current size Standard_D2s_v3 has one/,
    },
    {
      why: 'an additional temp disk with Windows',
      vm: { osType: 'Windows', size: 'Standard_D2_v5' },
      offering: 'Standard_D2s_v3',
      says: /has a local temp disk, but the current size Standard_D2_v5 lacks one/,
    },
    {
      why: 'another disk controller',
      offering: 'Standard_D2as_v6',
      says: /only NVMe disk controllers, but the VM uses SCSI; noderoll cannot change the controller.*up to v5.*new VM/,
    },
    {
      why: 'a premium OS disk',
      vm: { osDiskSku: 'Premium_LRS' },
      offering: 'Standard_E4d_v5',
      says: /does not support the VM's Premium_LRS disk/,
    },
    {
      why: 'a premium data disk of a stopped VM',
      vm: { dataDisks: ['Premium_LRS'], power: 'deallocated' },
      offering: 'Standard_E4d_v5',
      says: /does not support the VM's Premium_LRS disk/,
    },
    {
      why: 'too many data disks',
      vm: { size: 'Standard_D4s_v3', dataDisks: Array.from({ length: 5 }, () => 'StandardSSD_LRS') },
      offering: 'Standard_D2s_v3',
      says: /supports at most 4 data disks, but the VM has 5/,
    },
    {
      why: 'too many network interfaces',
      vm: { size: 'Standard_B20ms', networkInterfaces: 3 },
      offering: 'Standard_D4s_v3',
      says: /supports at most 2 network interfaces, but the VM has 3/,
    },
    {
      why: 'an ephemeral OS disk',
      vm: { ephemeral: true },
      offering: 'Standard_D4s_v3',
      says: /ephemeral OS disk cannot be deallocated.*replace the VM/,
    },
  ])('refuse a size change because of $why, and report the reason', async ({ vm, offering, says, location }) => {
    await start(location === undefined ? {} : { location })
    addVm(arm, 'w-1', vm)

    const reasons = await refused('w-1', { offering })

    expect(reasons).toContainEqual(expect.stringMatching(says))
  })

  it('agree with the simulated Azure API, which refuses five of these size changes too', async () => {
    const cases: [Partial<NewVm>, string, number, string][] = [
      [{}, 'Standard_D99', 400, 'InvalidParameter'],
      [{}, 'Standard_D16plds_v5', 400, 'BadRequest'],
      [{}, 'Standard_A0', 400, 'BadRequest'],
      [{ osType: 'Windows' }, 'Standard_D2_v5', 409, 'OperationNotAllowed'],
      [{ osDiskSku: 'Premium_LRS' }, 'Standard_E4d_v5', 400, 'InvalidParameter'],
    ]
    await start()
    for (const [at, [vm, offering, status, code]] of cases.entries()) {
      const { name } = addVm(arm, `w-${at}`, { ...vm, power: 'deallocated' })
      await machines.setOffering(name, offering, signal()).catch(() => undefined)

      const last = arm.log.all().at(-1)
      expect([last?.status, last?.answerBody]).toMatchObject([status, { error: { code } }])
    }
  })

  it.each([
    ['lose', 'Standard_D2s_v3', 'Standard_D2_v5'],
    ['gain', 'Standard_D2_v5', 'Standard_D2s_v3'],
  ])('let a Linux VM %s its temp disk', async (_, size, offering) => {
    await start()
    addVm(arm, 'w-1', { size, power: 'deallocated' })

    expect(await refused('w-1', { offering })).toEqual([])
    await ended(machines, await machines.setOffering('w-1', offering, signal()))
    expect(arm.vm('w-1').size).toBe(offering)
  })

  it('allow a size without a temp disk if allowTempDiskChange is set', async () => {
    await start({}, { allowTempDiskChange: true })
    addVm(arm, 'w-1', { osType: 'Windows' })

    expect(await refused('w-1', { offering: 'Standard_D2_v5' })).toEqual([])
  })

  it('CKS-04 refuse to resize an ephemeral OS disk, to shrink a disk and to exceed the maximum size', async () => {
    await start()
    addVm(arm, 'w-1', { ephemeral: true })
    addVm(arm, 'w-2')

    expect((await theMachine(machines, 'w-1')).rootDiskFixed).toBe('the OS disk is ephemeral')
    expect(await refused('w-1', { rootDiskGiB: 128 })).toEqual([expect.stringContaining('ephemeral')])
    expect(await refused('w-2', { rootDiskGiB: 32 })).toEqual([expect.stringContaining('cannot shrink')])
    expect(await refused('w-2', { rootDiskGiB: 5000 })).toEqual([expect.stringContaining('4095 GiB')])
    expect(await refused('w-1', { rootDiskGiB: 64, offering: 'Standard_D2s_v3' })).toEqual([])
  })

  it('refuse a size that the availability set does not list, unless the VM is alone in the set', async () => {
    await start()
    const set = arm.addAvailabilitySet({ resourceGroup: GROUP, name: 'set-1', sizes: ['Standard_D2s_v3'] })
    const alone = arm.addAvailabilitySet({ resourceGroup: GROUP, name: 'set-2', sizes: ['Standard_D2s_v3'] })
    for (const name of ['w-1', 'w-2']) addVm(arm, name, { availabilitySet: set })
    addVm(arm, 'w-3', { availabilitySet: alone })

    expect(await refused('w-1', { offering: 'Standard_D4s_v3' })).toEqual([
      expect.stringMatching(/availability set set-1 does not support.*deallocate all VMs of the set/),
    ])
    expect(await refused('w-3', { offering: 'Standard_D4s_v3' })).toEqual([])
  })

  it('refuse a size that is not an intended size of the proximity placement group', async () => {
    await start()
    const placementGroup = arm.addPlacementGroup({
      ...{ resourceGroup: GROUP, name: 'ppg-a' },
      intentSizes: ['Standard_D2s_v3'],
    })
    addVm(arm, 'w-1', { placementGroup })

    expect(await refused('w-1', { offering: 'Standard_D4s_v3' })).toEqual([
      expect.stringMatching(/ppg-a allows only Standard_D2s_v3, not Standard_D4s_v3/),
    ])
  })

  it.each([
    [['ppg-a', 'ppg-b'], /only one proximity placement group, but affinityGroups lists 2/],
    [['PPG-A'], /written in lower case/],
    [['set-1'], /set-1 is an availability set, which an existing VM cannot join/],
    [['/subscriptions/s/resourcegroups/g/providers/microsoft.compute/availabilitysets/x'], /is an availability set/],
    [['reserved'], /reserved is a group of dedicated hosts/],
    [['nowhere'], /there is no proximity placement group nowhere/],
  ])('refuse the affinity groups %j, and report the reason', async (affinityGroups, says) => {
    await start()
    for (const name of ['ppg-a', 'ppg-b']) arm.addPlacementGroup({ resourceGroup: GROUP, name })
    arm.addAvailabilitySet({ resourceGroup: GROUP, name: 'set-1' })
    arm.addHostGroup({ resourceGroup: GROUP, name: 'reserved' })
    addVm(arm, 'w-1')

    expect(await refused('w-1', { affinityGroups })).toEqual([expect.stringMatching(says)])
  })

  it('refuse a proximity placement group that does not contain the availability set of the VM', async () => {
    await start()
    arm.addPlacementGroup({ resourceGroup: GROUP, name: 'ppg-a' })
    const availabilitySet = arm.addAvailabilitySet({ resourceGroup: GROUP, name: 'set-1' })
    addVm(arm, 'w-1', { availabilitySet })

    expect(await refused('w-1', { affinityGroups: ['ppg-a'] })).toEqual([
      expect.stringMatching(/in availability set set-1, which is in no proximity placement group/),
    ])
  })
})

describe('the Azure quota checks and warnings for all VMs of a rollout', () => {
  async function together(names: string[], wants: Partial<MachineWants>, type: MachineType = 'worker') {
    const changes = []
    for (const name of names) changes.push(aChange(await theMachine(machines, name), wants, type))
    return machines.together(changes, signal())
  }

  it('count only additional cores for the region quota, but all cores for a new VM family', async () => {
    // w-1 and w-2 have two cores each. `Standard_F16s_v2` has 16 cores, and its VM family has a separate quota.
    await start({ limits: { cores: 10, standardDSv3Family: 8, standardFSv2Family: 31 } })
    for (const name of ['w-1', 'w-2']) addVm(arm, name)

    const same = await together(['w-1', 'w-2'], { offering: 'Standard_D4s_v3' })
    const one = await together(['w-1'], { offering: 'Standard_F16s_v2' })
    const both = await together(['w-1', 'w-2'], { offering: 'Standard_F16s_v2' })

    expect(same.refusals).toEqual({})
    expect(one.refusals['w-1']).toEqual([
      expect.stringMatching(
        /quota cores in southcentralus: 4 of 10 cores are in use and 14 more are needed; ask Azure to raise the quota to at least 18/,
      ),
    ])
    expect(both.refusals['w-2']).toEqual([
      expect.stringContaining('28 more are needed'),
      expect.stringMatching(/quota standardfsv2family in southcentralus: 0 of 31 .* 32 more/),
    ])
  })

  it('CKS-04 do not refuse a VM that gets smaller if another VM exceeds the quota of their family', async () => {
    // w-1 shrinks from four cores to two. w-2 grows from two cores to 16, which exceeds the quota of eight.
    const big = sizeLike('Standard_D16s_v3', { vCPUs: 16, vCPUsAvailable: 16 })
    await start({ skus: [...SKUS, big], limits: { standardDSv3Family: 8 } })
    addVm(arm, 'w-1', { size: 'Standard_D4s_v3' })
    addVm(arm, 'w-2', { size: 'Standard_D2s_v3' })
    const change = async (name: string, offering: string) => {
      const machine = await theMachine(machines, name)
      return aChange(machine, { offering })
    }

    const { refusals } = await machines.together(
      [await change('w-1', 'Standard_D2s_v3'), await change('w-2', 'Standard_D16s_v3')],
      signal(),
    )

    expect(refusals).toEqual({
      'w-2': [expect.stringMatching(/quota standarddsv3family .*: 6 of 8 cores are in use and 12 more/)],
    })
  })

  it('CKS-04 count all cores of a VM size, including cores that the VM cannot use', async () => {
    const half = sizeLike('Standard_D16-8s_v3', { vCPUs: 16, vCPUsAvailable: 8 })
    await start({ skus: [...SKUS, half], limits: { cores: 10 } })
    addVm(arm, 'w-1')

    const { refusals } = await together(['w-1'], { offering: 'Standard_D16-8s_v3' })

    expect(refusals['w-1']).toEqual([expect.stringMatching(/quota cores .* 14 more are needed/)])
    arm.change('w-1', (vm) => {
      vm.size = 'Standard_D16-8s_v3'
    })
    expect(await theMachine(machines, 'w-1')).toMatchObject({ cpu: 8 })
  })

  it('count spot VMs towards the spot quota', async () => {
    await start({ limits: { cores: 0, lowPriorityCores: 3 } })
    addVm(arm, 'w-1', { priority: 'Spot' })

    const { refusals } = await together(['w-1'], { offering: 'Standard_D4s_v3' })

    expect(refusals['w-1']).toEqual([expect.stringContaining('quota lowprioritycores')])
  })

  it('warn about lost dynamic IP addresses and temp disks, and about control-plane VMs in one datacentre', async () => {
    await start()
    for (const name of ['c-1', 'c-2']) addVm(arm, name)

    const { warnings } = await together(['c-1', 'c-2'], { affinityGroups: ['ppg-a'] }, 'control')

    expect(warnings).toEqual([
      expect.stringMatching(/dynamic public IP addresses of these VMs while they are stopped: c-1, c-2/),
      expect.stringMatching(/data on the temp disks of these VMs when they stop: c-1, c-2/),
      expect.stringMatching(/ppg-a puts 2 control or etcd machines into one datacentre/),
    ])
  })
})

/** Returns a copy of a recorded VM size, with another name and another number of cores. */
function sizeLike(name: string, cores: Record<'vCPUs' | 'vCPUsAvailable', number>): ArmSku {
  const like = SKUS.find((sku) => sku.name === 'Standard_D4s_v3' && sku.locations.includes(REGION))
  if (like === undefined) throw new Error('no recorded size to be like')
  const others = (like.capabilities ?? []).filter((one) => !(one.name in cores))
  const own = Object.entries(cores).map(([key, value]) => ({ name: key, value: String(value) }))
  return { ...like, name, capabilities: [...others, ...own] }
}
