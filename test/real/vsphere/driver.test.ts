import { beforeEach, expect, it, onTestFinished } from 'vitest'
import type { ProgramAnswer, ProgramChange, Verb } from '../../../src/ports/program.ts'
import { type About, Driver } from '../../../src/providers/program/driver.ts'
import { deadline } from '../../support/deadline.ts'
import { type Command, SimulatedVCenter } from '../../support/vsphere/simulated-vcenter.ts'
import { waitUntil } from '../../support/wait.ts'

const OFF = { runtime: { powerState: 'poweredOff' } }
const SNAPSHOT = { rootSnapshot: [{ type: 'VirtualMachineSnapshot', value: 'snapshot-1' }] }
const NO_TOOLS = { guest: { toolsRunningStatus: 'guestToolsNotRunning' } }
const LARGER = { cpu: 4, memoryMiB: 8192, rootDiskGiB: 80 }

let vCenter: SimulatedVCenter
let driver: Driver
let id: string

beforeEach(async () => {
  vCenter = await SimulatedVCenter.start()
  id = (await vCenter.addVm('w-1')).id
  driver = new Driver({ program: 'vsphere' }, vCenter.env)
  onTestFinished(() => driver.close())
})

const call = (verb: Verb, about: About = {}) => driver.call(verb, { id, ...about }, deadline())
const described = async (about?: About) => (await call('describe', about)).machines?.[0]
const list = async () => (await driver.call('describe', {}, deadline())).machines
const edit = (set: object) => vCenter.execute({ vm: 'w-1', set })
const errorOf = ({ operation }: ProgramAnswer) =>
  waitUntil(async () => (await call('describe', { operation: `${operation}` })).operationError, { for: 'the task' })

it.each<[string, Command, ProgramChange]>([
  ['VMware Tools', { set: NO_TOOLS }, {}],
  ['has 16 CPUs and 65536 MiB', {}, { cpu: 32, memoryMiB: 4096 }],
  ['lacks VirtualMachine.Interact.PowerOn', { rules: { rights: ['VirtualMachine.Interact.PowerOff'] } }, {}],
  ['lacks Datastore.AllocateSpace', { rules: { hiddenTypes: ['Datastore'] } }, LARGER],
  ['has a snapshot', { set: SNAPSHOT }, LARGER],
  ['memory limit', { set: { config: { memoryAllocation: { limit: 4096 } } } }, LARGER],
  ['has locked', { set: { disabledMethod: ['ReconfigVM_Task'] } }, LARGER],
])('refuses a plan with "%s"', async (text, command, change) => {
  expect(await described({ change: LARGER })).toMatchObject({ refusals: [], warnings: [] })
  await vCenter.execute({ vm: 'w-1', ...command })

  expect(await described({ change })).toMatchObject({ refusals: [expect.stringContaining(text)] })
})

it('only warns if the user may not see the host', async () => {
  await vCenter.execute({ rules: { hiddenTypes: ['HostSystem'] } })

  expect(await described({ change: LARGER })).toMatchObject({
    refusals: [],
    warnings: [expect.stringContaining('ReadOnly')],
  })
})

it('leaves the VM running if VMware Tools have ended since the plan', async () => {
  await edit(NO_TOOLS)

  await expect(call('stop')).rejects.toMatchObject({
    kind: 'throttled',
    message: expect.stringContaining('ToolsUnavailable'),
  })
  expect(await vCenter.states()).toEqual({ 'w-1': 'running 2cpu-4gib' })
})

it('reports the failed task if the VM has got a snapshot since the plan', async () => {
  await edit({ ...OFF, ...SNAPSHOT })

  expect(await errorOf(await call('resize', { change: { rootDiskGiB: 80 } }))).toMatchObject({ kind: 'failed' })
  expect(await described()).toMatchObject({ rootDiskGiB: 64 })
})

it('does not overwrite the edit of another client', async () => {
  await edit(OFF)
  vCenter.beforeRequest = ({ method }) => method === 'ReconfigVM_Task' && edit({ config: { changeVersion: 'newer' } })

  expect(await errorOf(await call('resize', { change: LARGER }))).toMatchObject({ kind: 'notNow' })
  expect(await vCenter.states()).toEqual({ 'w-1': 'stopped 2cpu-4gib' })
})

it('shows a VM as busy during the task of another client, and does not stop it', async () => {
  await vCenter.execute({ vm: 'w-1', beginTask: 'createSnapshot' })

  const busy = { busy: 'VirtualMachine.createSnapshot' }
  expect([await described(), await list()]).toMatchObject([busy, [busy]])
  await expect(call('stop')).rejects.toMatchObject({ kind: 'throttled' })
})

it('refuses a plan while the host enters maintenance mode', async () => {
  await vCenter.execute({ beginTask: 'enterMaintenanceMode' })

  expect(await described({ change: {} })).toMatchObject({ refusals: [expect.stringContaining('maintenance mode')] })
})

it('logs in once more for all calls after its session has ended', async () => {
  await list()
  expect(await vCenter.endSessions()).toBe(1)

  expect(await Promise.all([described(), list(), described()])).toMatchObject([{ id }, [{ id }], { id }])
  expect(vCenter.count('Login')).toBe(2)
})

it('lists several pages of VMs, without templates', async () => {
  for (let at = 0; at < 120; at++) await vCenter.addVm(`other-${at}`)
  await edit({ config: { template: true } })

  expect(await list()).toHaveLength(120)
})

it('treats names and ids as text', async () => {
  await edit({ name: '</val>&amp; "a"%2fb $(id)' })

  expect(await described()).toMatchObject({ name: '</val>&amp; "a"/b $(id)' })
  expect(await call('describe', { id: `${id}<!-- -->` })).toMatchObject({ machines: [] })
})

it('still describes a VM after vCenter has forgotten its task', async () => {
  expect(await call('describe', { operation: 'task-999' })).toMatchObject({ machines: [{ id }], operationError: null })
})
