import { describe, expect, it } from 'vitest'
import { assess, DETAILS, rightsOnVm, type Surroundings } from '../../../src/drivers/vsphere/refusals.ts'
import { BASICS, describeVm, type Vm } from '../../../src/drivers/vsphere/vm.ts'
import { parseAll } from '../../../src/drivers/xml.ts'
import type { ProgramChange } from '../../../src/ports/program.ts'
import { disk, hardware, NONPERSISTENT, type Properties, RUNNING_VM, XSI } from '../../support/vsphere/vm-properties.ts'

const HOST = { name: 'esx1', threads: 16, cpuMhz: 2000, memoryMiB: 65536, entersMaintenance: false }
const ROOMY: Surroundings = { host: HOST, freeGiB: 16, missingRights: [] }
const LARGER = { cpu: 4, memoryMiB: 8192 }
const SMALLER = { cpu: 1, memoryMiB: 2048 }
const DISK = { rootDiskGiB: 80 }
const NO_TOOLS = { 'guest.toolsRunningStatus': 'guestToolsNotRunning' }
const SNAPSHOT = { rootSnapshot: '<ManagedObjectReference>snapshot-1</ManagedObjectReference>' }
const REVERTS = { 'config.flags': '<snapshotPowerOffBehavior>revert</snapshotPowerOffBehavior>' }
const RESERVED = { 'config.memoryAllocation': '<reservation>4096</reservation>' }
const ALL_RESERVED = { ...RESERVED, 'config.memoryReservationLockedToMax': 'true' }
const LOCKED = { disabledMethod: '<string>ReconfigVM_Task</string>' }
const GPU = hardware('<device xsi:type="VirtualPCIPassthrough"/>')
const TWO_CORES = '<numCoresPerSocket>2</numCoresPerSocket>'
const TWO_CONTROLLERS = hardware(disk() + disk({ controller: 1001, gib: 30 }))

/** Like vSphere, it returns only the properties that the driver asks for. */
function vmWith(properties: Properties): Vm {
  const asked = Object.entries({ ...RUNNING_VM, ...properties }).filter(([path]) =>
    [...BASICS, ...DETAILS].includes(path),
  )
  const values = Object.fromEntries(asked.map(([path, xml]) => [path, parseAll(`<val ${XSI}>${xml}</val>`)[0]]))
  const found = { type: 'VirtualMachine', id: 'vm-1', values, fault: undefined }
  return { ...found, machine: describeVm(found) } as Vm
}

describe('a plan on vSphere', () => {
  it.each<[string, Properties, ProgramChange, Partial<Surroundings>?]>([
    ['VMware Tools do not run', NO_TOOLS, {}],
    ['nonpersistent disk', NONPERSISTENT, {}],
    ['return to a snapshot', { ...SNAPSHOT, ...REVERTS }, {}],
    ['lacks Datastore.AllocateSpace', {}, DISK, { missingRights: ['Datastore.AllocateSpace'] }],
    ['another product has locked', LOCKED, LARGER],
    ['choose a multiple of 2', hardware(TWO_CORES), SMALLER],
    ['multiple of 4 MiB', {}, { cpu: 2, memoryMiB: 4097 }],
    ['memory limit of 4096 MiB', { 'config.memoryAllocation': '<limit>4096</limit>' }, LARGER],
    ['reserves 4096 MiB', RESERVED, SMALLER],
    ['reserves 4000 MHz', { 'config.cpuAllocation': '<reservation>4000</reservation>' }, SMALLER],
    ['passthrough device', GPU, LARGER],
    ['has 16 CPUs', {}, { cpu: 17, memoryMiB: 4096 }],
    ['and 65536 MiB', {}, { cpu: 2, memoryMiB: 65540 }],
    ['maintenance mode', {}, {}, { host: { ...HOST, entersMaintenance: true } }],
    ['has a snapshot', SNAPSHOT, DISK],
    ['linked clone', hardware(disk({ backing: '<parent/>' })), DISK],
    ['raw device', hardware(disk({ type: 'RawDiskMappingVer1' })), DISK],
    ['boot order', TWO_CONTROLLERS, DISK, { freeGiB: null }],
    ['needs 17 GiB more', {}, { rootDiskGiB: 81 }],
  ])('refuses with "%s"', (text, properties, change, around = {}) => {
    expect(assess(vmWith(properties), change, { ...ROOMY, ...around }).refusals).toEqual([
      expect.stringContaining(text),
    ])
  })

  it.each<[string, Properties, ProgramChange]>([
    ['the size of the host and all free space', {}, { cpu: 16, memoryMiB: 65536, ...DISK }],
    ['a stopped VM without VMware Tools', { ...NO_TOOLS, 'runtime.powerState': 'poweredOff' }, LARGER],
    ['more CPUs with a snapshot', SNAPSHOT, LARGER],
    ['a VM that has no snapshot to return to', REVERTS, {}],
    ['a reboot with locked settings', LOCKED, {}],
    ['whole sockets', hardware(TWO_CORES), LARGER],
    ['automatic sockets', hardware(`${TWO_CORES}<autoCoresPerSocket>true</autoCoresPerSocket>`), SMALLER],
    ['less memory above a limit', { 'config.memoryAllocation': '<limit>1024</limit>' }, SMALLER],
    ['a reservation that follows the memory', ALL_RESERVED, SMALLER],
    ['a GPU with such a reservation', { ...GPU, ...ALL_RESERVED }, LARGER],
    ['a large thin disk', hardware(disk({ backing: '<thinProvisioned>true</thinProvisioned>' })), { rootDiskGiB: 500 }],
  ])('accepts %s', (_, properties, change) => {
    expect(assess(vmWith(properties), change, ROOMY)).toEqual({ refusals: [], warnings: [] })
  })

  it('names the check that it leaves out for a hidden host', () => {
    const warnings = [expect.stringContaining('could not check whether the hosts')]
    expect(assess(vmWith({}), LARGER, { ...ROOMY, host: null })).toEqual({ refusals: [], warnings })
  })

  it.each([
    [{}, []],
    [{ cpu: 4, memoryMiB: 4096 }, ['CPUCount']],
    [{ cpu: 2, memoryMiB: 8192 }, ['Memory']],
    [DISK, ['DiskExtend', 'EditDevice']],
  ])('needs for %j the power and %j', (change, rights) => {
    expect(rightsOnVm(vmWith({}), change).map((right) => right.split('.')[2])).toEqual([
      'PowerOff',
      'PowerOn',
      ...rights,
    ])
  })
})

describe('a VM of vSphere', () => {
  it.each<[string, Properties]>([
    ['disconnected', { 'runtime.connectionState': 'disconnected', 'runtime.powerState': 'poweredOff' }],
    ['suspended', { 'runtime.powerState': 'suspended' }],
    ['Moved or copied?', { 'runtime.question': '<text>Moved or copied?</text>' }],
  ])('has an unknown power with "%s"', (text, properties) => {
    expect(vmWith(properties).machine).toMatchObject({ power: 'unknown', whyUnknown: expect.stringContaining(text) })
  })

  it.each<Properties>([{ 'config.template': 'true' }, { 'config.uuid': '' }, { 'config.hardware': '' }])(
    'is left out with %j',
    (properties) => expect(vmWith(properties).machine).toBeNull(),
  )

  it.each<[string, Properties, number | null]>([
    ['a data disk', hardware(disk({ unit: 1, gib: 500 }) + disk()), 64],
    ['a CSI volume', hardware(disk({ controller: 1001, gib: 5, more: '<vDiskId/>' }) + disk()), 64],
    ['two controllers', TWO_CONTROLLERS, null],
    [
      'a boot order',
      { ...TWO_CONTROLLERS, 'config.bootOptions': '<bootOrder><deviceKey>2002</deviceKey></bootOrder>' },
      30,
    ],
  ])('reports its root disk, if known, with %s', (_, properties, gib) => {
    expect(vmWith(properties).machine.rootDiskGiB).toBe(gib)
  })
})
