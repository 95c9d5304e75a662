import { afterAll, afterEach, beforeAll, expect, it } from 'vitest'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { signal, theMachine } from '../../providers/machines-contract.ts'
import { aChange } from '../../support/builders.ts'
import { FakeProxmox } from '../../support/proxmox/fake-proxmox.ts'

const ID = '101@7b1c0f52-3a9e-4d61-8c27-5e0a4b9d1f36'
const STOPPED = "vm.status = vm.qmpstatus = 'stopped'"
const ADVICE = 'pve1 and run: qm set 101 --delete balloon'
const SILENT = { refusals: [], warnings: [] }

const pve = new FakeProxmox()
let machines: ProgramMachines

beforeAll(async () => {
  await pve.start()
  machines = new ProgramMachines({ program: 'proxmox', targets: [pve.url] }, pve.env)
})
afterEach(() => pve.vmAfter('reset()'))
afterAll(() => pve.stop())

async function planFor(offering: string) {
  const change = aChange(await theMachine(machines, ID), { offering })
  const refusals = await machines.refusals(change, signal())
  return { refusals, warnings: (await machines.together([change], signal())).warnings }
}

async function resizedTo(offering: string) {
  await machines.setOffering(ID, offering, signal())
  return pve.vmAfter()
}

it.each([
  ['an equal balloon grows with the memory', '2048', '2cpu-4gib', '4096'],
  ['an equal balloon shrinks with the memory', '2048', '2cpu-1gib', '1024'],
  ['a lower balloon stays', '1024', '2cpu-4gib', '1024'],
  ['a balloon that is off stays off', '0', '2cpu-4gib', '0'],
])('%s, and the old size restores the VM', async (_, balloon, offering, after) => {
  const before = await pve.vmAfter(`${STOPPED}; vm.config.update(balloon='${balloon}')`)

  expect(await resizedTo(offering)).toMatchObject({ balloon: after })
  expect(await resizedTo('2cpu-2gib')).toEqual(before)
})

it.each([
  ['an equal balloon', '2048', '2cpu-1gib'],
  ['a balloon that is off', '0', '2cpu-4gib'],
  ['a lower balloon if only the CPUs change', '1024', '4cpu-2gib'],
])('the plan says nothing of %s', async (_, balloon, offering) => {
  await pve.vmAfter(`vm.config.update(balloon='${balloon}')`)

  expect(await planFor(offering)).toEqual(SILENT)
})

it.each([
  ['2cpu-4gib', 'warnings'],
  ['2cpu-1536mib', 'warnings'],
  ['2cpu-512mib', 'refusals'],
])('the plan for %s has a lower balloon in its %s, until the user deletes it', async (offering, list) => {
  await pve.vmAfter("vm.config.update(balloon='1024')")
  expect(await planFor(offering)).toEqual({ ...SILENT, [list]: [expect.stringContaining(ADVICE)] })

  await pve.vmAfter("del vm.config['balloon']")
  expect(await planFor(offering)).toEqual(SILENT)
})

it('the plan warns if pending memory leaves an equal balloon behind', async () => {
  await pve.vmAfter("vm.config.update(balloon='2048'); vm.pending = {'memory': '4096'}")

  expect((await planFor('2cpu-4gib')).warnings.join()).toContain(ADVICE)
})

it('restores a VM that 0.8.0 has resized without its balloon, and warns that the balloon follows from then on', async () => {
  const before = await pve.vmAfter(`${STOPPED}; vm.config.update(balloon='2048')`)
  await pve.vmAfter("vm.config.update(memory='4096')")

  const warning = expect.stringMatching(/will equal its memory.*pve1 and run: qm set 101 --balloon 2048/)
  expect(await planFor('2cpu-2gib')).toEqual({ refusals: [], warnings: [warning] })
  expect(await resizedTo('2cpu-2gib')).toEqual(before)
  expect(await resizedTo('2cpu-4gib')).toMatchObject({ memory: '4096', balloon: '4096' })
})
