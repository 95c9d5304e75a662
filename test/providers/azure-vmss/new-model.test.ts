import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { ArmCloud } from '../../../simulation/arm/arm-cloud.ts'
import type { InstanceModel, NewScaleSet } from '../../../simulation/arm/scale-sets/new-scale-set.ts'
import type { MachineWants } from '../../../src/ports/machines.ts'
import { addScaleSet, scaleSetsOn, startArm } from '../../support/azure/stand-in.ts'
import { aChange } from '../../support/builders.ts'
import { ended, signal, theMachine } from '../machines-contract.ts'

const COMPUTE = '/subscriptions/s-1/resourceGroups/images/providers/Microsoft.Compute'
const ARM64 = 'Standard_D16plds_v5'
const ANY_TEMP_DISK = { allowTempDiskChange: true }
const REIMAGE = { inPlace: 'reimage' }
const UPDATE = { inPlace: 'update' }

const storage = (storageProfile: object) => ({ properties: { virtualMachineProfile: { storageProfile } } })
const WINDOWS = storage({ osDisk: { osType: 'Windows' } })
const EPHEMERAL = storage({ osDisk: { diffDiskSettings: { option: 'Local' } } })

interface Case {
  readonly set?: Partial<NewScaleSet>
  /** An administrator has made this change after the creation of the instances. */
  readonly model?: Partial<InstanceModel>
  readonly options?: Record<string, unknown>
}

const ROWS: [what: string, wants: Partial<MachineWants>, given: Case, says: RegExp | null][] = [
  ['a larger size', { offering: 'Standard_D4s_v3' }, {}, null],
  ['another architecture', { offering: ARM64 }, {}, /is for Arm64/],
  ['another architecture in place', { offering: ARM64 }, { options: UPDATE }, /is for Arm64/],
  ['another architecture in the model', {}, { model: { size: ARM64 } }, /is for Arm64/],
  [
    'another architecture with its own image',
    { offering: ARM64 },
    { model: { image: { publisher: 'Debian', offer: 'debian-13', sku: '13-arm64', version: '13.0.1' } } },
    null,
  ],
  ['another generation', { offering: 'Standard_A0' }, {}, /cannot boot a generation 2/],
  ['a size that one zone lacks', { offering: 'Standard_D2as_v6' }, { set: { zones: ['2', '1'] } }, /in zone 1/],
  [
    'another disk controller',
    { offering: 'Standard_D2as_v6' },
    { set: storage({ diskControllerType: 'SCSI' }) },
    /only NVMe.*a new scale set/,
  ],
  ['no temp disk', { offering: 'Standard_D2_v5' }, {}, null],
  ['no temp disk in place', { offering: 'Standard_D2_v5' }, { options: UPDATE }, null],
  ['no temp disk with Windows', { offering: 'Standard_D2_v5' }, { set: WINDOWS }, /only for Linux/],
  ['no temp disk, if allowed', { offering: 'Standard_D2_v5' }, { set: WINDOWS, options: ANY_TEMP_DISK }, null],
  ['another disk controller in place', { offering: 'Standard_D2as_v6' }, { options: UPDATE }, /a new scale set/],
  [
    'no premium disks',
    { offering: 'Standard_E4d_v5' },
    { set: storage({ osDisk: { managedDisk: { storageAccountType: 'Premium_LRS' } } }) },
    /Premium_LRS/,
  ],
  ['no ephemeral OS disk', { offering: 'Standard_D2_v5' }, { set: EPHEMERAL }, /ephemeral/],
  [
    'a size in place with ephemeral disks',
    { offering: 'Standard_D4s_v3' },
    { set: EPHEMERAL, options: UPDATE },
    /ephemeral/,
  ],
  ['an image without a reimage', { imageVersion: '13.1.0' }, { options: UPDATE }, /cannot change image/],
  ['a disk without a reimage', { rootDiskGiB: 128 }, { options: UPDATE }, /cannot change root disk/],
  ['a size in place', {}, { model: { size: 'Standard_D4s_v3' }, options: UPDATE }, null],
  [
    'a disk in the model without a reimage',
    {},
    { model: { osDiskGiB: 128 }, options: UPDATE },
    /cannot change root disk/,
  ],
  [
    'a size and an image with a reimage',
    { offering: 'Standard_D4s_v3', imageVersion: '13.1.0' },
    { options: REIMAGE },
    null,
  ],
  ['an image for ephemeral disks', { imageVersion: '13.1.0' }, { set: EPHEMERAL, options: REIMAGE }, null],
  ['a disk that is too large', { rootDiskGiB: 5000 }, {}, /at most 4095 GiB/],
  ['the version Latest', { imageVersion: 'Latest' }, {}, /write the exact version/],
  ['a version with a letter', { imageVersion: 'v1.31.0' }, {}, /not a valid version/],
  [
    'a version of a managed image',
    { imageVersion: '1.2.3' },
    { set: { image: { id: `${COMPUTE}/images/k8s` } } },
    /has no versions/,
  ],
  ['Flexible in place', {}, { set: { orchestrationMode: 'Flexible' }, options: UPDATE }, /can only replace/],
  ['an instance mix', {}, { set: { orchestrationMode: 'Flexible' }, model: { size: 'Mix' } }, /instance mix/],
]

describe('the new model of a scale set', () => {
  let arm: ArmCloud

  beforeEach(async () => {
    arm = await startArm()
  })
  afterEach(() => arm.close())

  it.each(ROWS)(
    'VMSS-01, VMSS-04 is checked before it is written: %s',
    async (_, wants, { set, model = {}, options }, says) => {
      addScaleSet(arm, 'workers', { capacity: 1, ...set })
      arm.scaleSets.change('workers', model)
      const machines = scaleSetsOn(arm, options)
      const all = { offering: null, rootDiskGiB: null, affinityGroups: null, ...wants }

      const refusals = await Promise.all(
        (await machines.list(signal())).machines.map((one) => machines.refusals(aChange(one, all), signal())),
      )

      expect(refusals).toEqual([says === null ? [] : [expect.stringMatching(says)]])
    },
  )

  it.each([
    ['Premium_LRS', 'Standard_E4d_v5', [expect.stringMatching(/Premium_LRS disk; choose a size for premium storage/)]],
    ['Premium_LRS', 'Standard_D4s_v3', []],
    ['StandardSSD_LRS', 'Standard_E4d_v5', []],
  ])("must support the %s disk of an old instance's pod, with the size %s", async (sku, offering, refusals) => {
    addScaleSet(arm, 'workers', { capacity: 1 })
    for (const { osDisk, dataDisks } of arm.scaleSets.instances('workers')) {
      const disk = arm.state.disks[osDisk]
      if (disk) arm.state.disks['rg-nodes/pvc-1'] = { ...disk, name: 'pvc-1', sku, os: false }
      dataDisks.push('rg-nodes/pvc-1')
    }
    const machines = scaleSetsOn(arm)
    const wants = { offering, rootDiskGiB: null, affinityGroups: null }

    expect(await machines.refusals(aChange(await theMachine(machines, 'workers/0'), wants), signal())).toEqual(refusals)
  })

  it('has a size whose CPUs and memory the plan can read', async () => {
    addScaleSet(arm, 'workers')
    const machines = scaleSetsOn(arm)
    const machine = await theMachine(machines, 'workers/0')

    expect(await machines.sizeOf(machine, 'Standard_D4s_v3', signal())).toEqual({ cpu: 4, memoryMiB: 16_384 })
    expect(await machines.sizeOf(machine, 'Standard_Z9', signal())).toBeNull()
  })

  it('VMSS-01 keeps its gallery image if only the disk grows', async () => {
    addScaleSet(arm, 'workers', { image: { id: `${COMPUTE}/galleries/g/images/k8s/versions/1.2.3` } })
    const machines = scaleSetsOn(arm)

    await ended(
      machines,
      await machines.setModel(await machines.group('workers', signal()), { rootDiskGiB: 128 }, signal()),
    )

    expect((await machines.group('workers', signal())).model).toMatchObject({ rootDiskGiB: 128, imageVersion: '1.2.3' })
  })
})
