import { type AddressInfo, createServer } from 'node:net'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { ended, signal, theMachine } from '../../providers/machines-contract.ts'
import { aChange } from '../../support/builders.ts'
import { FakeProxmox } from '../../support/proxmox/fake-proxmox.ts'

const ID = '101@7b1c0f52-3a9e-4d61-8c27-5e0a4b9d1f36'
const STOPPED = "vm.status = vm.qmpstatus = 'stopped'"
const READ_ONLY = "pve.acl = {}; pve.grant('noderoll@pve', '/', 'VM.Audit', 'Sys.Audit', 'Datastore.Audit')"

const pve = new FakeProxmox()
let machines: ProgramMachines
const open = (targets: string[], env: object = {}): ProgramMachines =>
  new ProgramMachines({ program: 'proxmox', targets }, { ...pve.env, PATH: '/no/node', ...env })

beforeAll(async () => {
  await pve.start()
  machines = open([pve.url])
})
afterEach(() => pve.vmAfter('reset()'))
afterAll(() => pve.stop())

it('grows only the first disk of the boot order', async () => {
  const before = await pve.vmAfter(STOPPED)

  await ended(machines, await machines.growRootDisk(ID, 40, signal()))

  expect(await pve.vmAfter()).toEqual({ ...before, scsi1: 'local-lvm:vm-101-disk-1,size=40G' })
})

it('names the VMs of a dead host, and works once the token no longer sees them', async () => {
  await pve.vmAfter("pve.add_vm(102, 'nas', node='b'); pve.add_vm(103, 'tv', node='b'); pve.set_node_offline('b')")

  await expect(machines.list(signal())).rejects.toThrow(/VMs on b .*595.*for id in 102 103; .*noderoll@pve.* NoAccess/)
  await pve.vmAfter("pve.acl = {}; pve.grant('noderoll@pve', '/vms/101', 'VM.Audit')")
  expect((await machines.list(signal())).machines).toMatchObject([{ id: ID }])
})

it('lists through the target that answers, without templates and VMs that no Node could match', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1')
  onTestFinished(() => void silent.close())
  await pve.vmAfter("pve.add_vm(102, 'old'); pve.add_vm(103, 'base', template=True, config=vm.config)")

  const listing = await open([`https://127.0.0.1:${(silent.address() as AddressInfo).port}`, pve.url]).list(signal())

  expect(listing.machines).toMatchObject([{ id: ID }])
})

it('reports what runs, also after a migration, and warns of pending changes', async () => {
  await pve.vmAfter(
    "vm.pending = {'cores': '4'}; vm.config['memory'] = 'current=2048'; pve.add_node('b'); vm.node = 'b'",
  )
  const machine = await theMachine(machines, ID)

  expect(machine.offering).toBe('2cpu-2gib')
  expect((await machines.together([aChange(machine, {})], signal())).warnings.join()).toContain('(cores)')
})

it.each([
  ['fits exactly', '', '2cpu-4gib', null],
  ['is too much together', '', '2cpu-5gib', 'pve1 grow by 6144 MiB, but only 4096 MiB'],
  ['is spread over two hosts', "pve.add_node('b'); vm.node = 'b'", '2cpu-5gib', null],
  ['another VM has', "pve.add_vm(103, 'nas', status='running', config={'memory': '1024'})", '2cpu-4gib', 'only 3072'],
  ['a container has', "pve.add_ct(103, 'dns', status='running', config={'memory': '512'})", '2cpu-4gib', 'only 3584'],
  ['only a stopped VM has', "pve.add_vm(103, 'nas', status='stopped', config={'memory': '1024'})", '2cpu-4gib', null],
  ['hidden guests use', 'pve.used_mib = 7168', '2cpu-4gib', 'only 1024'],
])('judges the host if two VMs get memory that %s', async (_, python, offering, warning) => {
  await pve.vmAfter("pve.add_vm(102, 'twin', status='running', config=dict(vm.config))")
  await pve.vmAfter(python)
  const changes = (await machines.list(signal())).machines.map((one) => aChange(one, { offering }))

  const { warnings } = await machines.together(changes, signal())

  expect(warnings).toEqual(warning === null ? [] : [expect.stringContaining(warning)])
})

it('blames a token that sees no VM, and does not take a hidden VM for a deleted one', async () => {
  expect(await machines.get('102@', signal())).toBeNull()
  await pve.vmAfter('pve.acl = {}')
  const refusal = { kind: 'refused', message: expect.stringMatching(/token sees no VM.*privilege separation.*pveum/) }

  await expect(machines.list(signal())).rejects.toMatchObject(refusal)
  await expect(machines.get(ID, signal())).rejects.toMatchObject(refusal)
})

it('keeps the sockets and the spare CPUs, so that the old size restores the configuration', async () => {
  const before = await pve.vmAfter(`${STOPPED}; vm.config.update(sockets='2', cores='1', vcpus='1')`)

  await machines.setOffering(ID, '3cpu-4gib', signal())
  expect(await pve.vmAfter()).toEqual({ ...before, cores: '2', vcpus: '3', memory: '4096' })
  await machines.setOffering(ID, '1cpu-2gib', signal())
  expect(await pve.vmAfter()).toEqual(before)
})

it.each([
  ['only 4 CPUs', '', '6cpu-2gib'],
  ['more memory', '', '2cpu-9gib'],
  ['2 sockets', "vm.config.update(sockets='2')", '3cpu-2gib'],
  ['NUMA', "vm.config.update(numa0='cpus=0-1,memory=2048')", '2cpu-4gib'],
])('refuses a size in the plan: %s', async (why, python, offering) => {
  await pve.vmAfter(python)
  const change = aChange(await theMachine(machines, ID), { offering })

  expect(await machines.refusals(change, signal())).toEqual([expect.stringContaining(why)])
})

it.each([
  ['', {}, /VM.PowerMgmt on \/vms\/101.*run: pveum acl modify \/vms\/101 --users noderoll@pve --roles NoderollResize/],
  ['', { offering: '2cpu-4gib' }, /lacks VM.PowerMgmt, VM.Config.CPU, VM.Config.Memory on/],
  ['VM.PowerMgmt Datastore.AllocateSpace', { rootDiskGiB: 40 }, /lacks VM.Config.Disk on.*'noderoll@pve!roll'$/],
  ['VM.PowerMgmt VM.Config.Disk', { rootDiskGiB: 40 }, /AllocateSpace on \/storage\/local-lvm.*PVEDatastoreUser/],
  ['VM.PowerMgmt VM.Config.CPU VM.Config.Memory', { offering: '2cpu-4gib' }, null],
])('judges in the plan whether the rights "%s" allow %j', async (rights, wants, why) => {
  await pve.vmAfter(`${READ_ONLY}; pve.grant('noderoll@pve', '/', *'${rights}'.split())`)

  const refusals = await machines.refusals(aChange(await theMachine(machines, ID), wants), signal())

  expect(refusals).toEqual(why === null ? [] : [expect.stringMatching(why)])
  expect(refusals.join()).not.toContain('42-secret')
})

it('only warns if it cannot read the rights', async () => {
  await pve.vmAfter('pve.hides_rights = True')
  const change = aChange(await theMachine(machines, ID), { offering: '2cpu-4gib' })

  expect(await machines.refusals(change, signal())).toEqual([])
  expect((await machines.together([change], signal())).warnings.join()).toContain('rights on /vms/101')
})

it.each([
  ['a backup', "vm.lock = 'backup'", 'throttled'],
  ['a pause', "vm.qmpstatus = 'paused'", 'throttled'],
  ['no quorum', 'pve.quorate = False', 'throttled'],
  ['no power button', "vm.config['acpi'] = 0", 'refused'],
  ['a pending size that cannot start', "vm.pending = {'cores': '8'}", 'refused'],
  ['a deleted ISO image', "pve.storages['local']['files'].clear()", 'refused'],
  [
    'an ISO image that the token may not see',
    "pve.acl = {}; pve.grant('noderoll@pve', '/', 'VM.Audit', 'VM.PowerMgmt', 'Sys.Audit')",
    'refused',
  ],
  ['a host that is down', "pve.set_node_offline('pve1')", 'unreachable'],
])('stops no VM with %s', async (_, python, kind) => {
  await pve.vmAfter(python)

  await expect(machines.stop(ID, signal())).rejects.toMatchObject({ kind })
  expect(await pve.vmAfter()).toMatchObject({ status: 'running' })
})

it('accepts a deleted ISO image that the next start does not use', async () => {
  await pve.vmAfter("pve.storages['local']['files'].clear(); vm.pending = {'ide2': 'none,media=cdrom'}")

  expect(await machines.refusals(aChange(await theMachine(machines, ID), {}), signal())).toEqual([])
})

it.each([
  ['that needs five minutes to shut down', 'vm.shutdown_secs = 300'],
  ['of the HA manager', "vm.ha_state = 'started'; pve.ha_delay = 300"],
])('waits for a VM %s', async (_, python) => {
  await pve.vmAfter(`pve.time_scale = 0.005; ${python}`)

  await ended(machines, await machines.stop(ID, signal()))
  expect(await pve.vmAfter()).toMatchObject({ status: 'stopped' })
  await ended(machines, await machines.start(ID, signal()))
  expect(await pve.vmAfter()).toMatchObject({ status: 'running' })
})

it.each([
  ['capacity', "vm.config['memory'] = '7168'", 'Cannot allocate memory'],
  ['failed', "vm.start_error = 'volume does not exist'", 'volume does not exist'],
])('ends a start whose task fails as %s, with its cause', async (kind, python, why) => {
  await pve.vmAfter(`${STOPPED}; ${python}`)

  const state = await machines.operation((await machines.start(ID, signal())) ?? '', signal())

  expect(state).toEqual({ kind, why: expect.stringContaining(why) })
  expect(JSON.stringify(state)).not.toContain('42-secret')
})

it.each([
  [{ NODEROLL_PROGRAM_PVE_TOKEN: 'other@pve!roll=42-secret' }, '401'],
  [{ NODEROLL_PROGRAM_PVE_TOKEN: '' }, 'NODEROLL_PROGRAM_PVE_TOKEN'],
  [{ NODEROLL_PROGRAM_PVE_TOKEN: '42-secret' }, 'USER@REALM!NAME=SECRET'],
  [{ NODEROLL_PROGRAM_PVE_CA: '/no/such.pem' }, 'NODEROLL_PROGRAM_PVE_CA'],
  [{ NODEROLL_PROGRAM_PVE_CA: '' }, 'NODEROLL_PROGRAM_PVE_CA'],
])('fails at once with %j', async (env, why) => {
  const error = await open([pve.url], env)
    .list(signal())
    .catch((thrown) => thrown)

  expect(error).toMatchObject({ kind: 'refused', message: expect.stringContaining(why) })
  expect(error.message).not.toContain('42-secret')
})
