import { totalmem } from 'node:os'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { MachineWants } from '../../../src/ports/machines.ts'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { ended, signal, theMachine } from '../../providers/machines-contract.ts'
import { aChange } from '../../support/builders.ts'
import { compiledDriver } from '../../support/libvirt/drivers.ts'
import { LOCAL, OVER_SSH, TestHypervisor } from '../../support/libvirt/hypervisor.ts'
import { type DomainParts, defineDomain, fileDisk, startDomain } from '../../support/libvirt/small-domain.ts'

const TOPOLOGY = "<cpu><topology sockets='1' cores='2' threads='1'/></cpu>"
const PINS = "<cputune><vcpupin vcpu='1' cpuset='0'/></cputune>"
const BALLOON = "<currentMemory unit='MiB'>32</currentMemory>"

const [here, there] = [new TestHypervisor(), new TestHypervisor()]
let machines: ProgramMachines

beforeAll(async () => {
  await Promise.all([here.start(), there.start()])
  machines = await machinesOn([LOCAL])
})
afterEach(() => here.removeDomains())
afterAll(() => Promise.all([here.stop(), there.stop()]))

async function machinesOn(targets: string[], env: object = {}): Promise<ProgramMachines> {
  return new ProgramMachines(
    { program: await compiledDriver(here), targets },
    { ...(await here.environment(there)), ...env },
  )
}

async function plan(
  id: string,
  wants: Partial<MachineWants> = {},
  by = machines,
): Promise<{ refusals: string; warnings: string }> {
  const change = aChange(await theMachine(by, id), wants)
  const refusals = await by.refusals(change, signal())
  return { refusals: refusals.join(), warnings: (await by.together([change], signal())).warnings.join() }
}

const definitionOf = (id: string): Promise<string> => here.virsh('dumpxml', '--inactive', '--security-info', id)
const failure = (kind: string, text: string): object => ({ kind, message: expect.stringContaining(text) })

describe('the size', () => {
  it('changes current and maximum values together, and the opposite change restores the whole definition', async () => {
    const id = await defineDomain(here, {
      name: "Zoë's vm",
      vcpu: "<vcpu current='2'>4</vcpu>",
      more: `${TOPOLOGY.replace("'1'", "'2'")}<description>'$HOME' \\n %s &lt;ü&gt;\n\u2028</description>
        <metadata><a:vm xmlns:a='urn:a'><memory unit='KiB'>1&#13;</memory><!-- note --></a:vm></metadata>`,
      devices: "<graphics type='vnc' passwd='a&amp;b'/>",
    })
    const before = await definitionOf(id)
    expect(before).toContain('passwd=')

    await machines.setOffering(id, '4cpu-1gib', signal())
    expect(await definitionOf(id)).toBe(
      before.replaceAll('>65536<', '>1048576<').replace("'2'>4<", "'4'>6<").replace("sockets='2'", "sockets='3'"),
    )
    await machines.setOffering(id, '2cpu-64mib', signal())
    expect(await definitionOf(id)).toBe(before)
  })

  it('rounds memory up to MiB, as the start does', async () => {
    const id = await defineDomain(here, { memory: '<memory>100001</memory>' })
    expect((await theMachine(machines, id)).offering).toBe('2cpu-98mib')
    await here.virsh('start', id)
    expect((await theMachine(machines, id)).offering).toBe('2cpu-98mib')
    expect((await plan(id)).warnings).toBe('')
  })

  it('reports what runs, and warns of pending edits only', async () => {
    const devices = `<graphics type='vnc'><listen type='none'/></graphics><disk device='cdrom'><target dev='hdc'/></disk>
      <interface type='user'><model type='virtio'/><rom enabled='no'/><link state='down'/></interface>
      <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>`
    const id = await startDomain(here, { devices, more: "<cpu mode='host-model'/>" })
    expect(await plan(id)).toEqual({ refusals: '', warnings: '' })

    await here.virsh(`setmaxmem ${id} 32M --config; detach-disk ${id} hdc --config`)

    expect((await theMachine(machines, id)).offering).toBe('2cpu-64mib')
    expect((await plan(id)).warnings).toContain('pending edits of its definition (memory, disk)')
  })

  it.each<[string, DomainParts['more'], string]>([
    ['NUMA cells', "<cpu><numa><cell id='0' cpus='0-1' memory='64' unit='MiB'/></numa></cpu>", '2cpu-128mib'],
    ['a topology', TOPOLOGY, '3cpu-64mib'],
    ['settings for single CPUs', PINS, '1cpu-64mib'],
    ['a balloon', BALLOON, '2cpu-64mib'],
    ['a limit', "<memtune><hard_limit unit='MiB'>512</hard_limit></memtune>", '2cpu-1gib'],
  ])('refuses a size that does not suit %s, in the plan and in the change', async (what, more = '', offering) => {
    const id = await defineDomain(here, { more })
    const before = await definitionOf(id)

    expect((await plan(id, { offering })).refusals).toContain(`the domain vm has ${what}`)
    await expect(machines.setOffering(id, offering, signal())).rejects.toMatchObject(failure('refused', what))
    expect(await definitionOf(id)).toBe(before)
  })

  it.each([
    ['memory beside pinned CPUs', PINS, '2cpu-128mib'],
    ['CPUs beside a balloon', BALLOON, '1cpu-32mib'],
  ])('changes %s', async (_, more, offering) => {
    const id = await defineDomain(here, { more })
    await machines.setOffering(id, offering, signal())
    expect((await theMachine(machines, id)).offering).toBe(offering)
  })

  it('adds CPUs only while the cpuset has room for them', async () => {
    const id = await defineDomain(here, { vcpu: "<vcpu cpuset='0-3,^2,6'>2</vcpu>" })

    expect((await plan(id, { offering: '4cpu-64mib' })).refusals).toBe('')
    expect((await plan(id, { offering: '5cpu-64mib' })).refusals).toContain('cpuset')
  })

  it('accepts a refused size once an administrator has written it into the definition', async () => {
    const uuid = await startDomain(here, { more: TOPOLOGY })
    await here.define((await definitionOf(uuid)).replace('>2</vcpu>', '>3</vcpu>').replace("cores='2'", "cores='3'"))

    expect(await plan(uuid, { offering: '3cpu-64mib' })).toEqual({
      refusals: '',
      warnings: expect.stringContaining('cannot give vm its old size back'),
    })
  })

  it('compares a size with the hypervisor, and reports a start without memory as no capacity', async () => {
    const id = await defineDomain(here)
    await startDomain(here, { name: 'other' })
    const all = Math.floor(totalmem() / 2 ** 20)

    expect((await plan(id, { offering: '2cpu-900tib' })).refusals).toContain(`has only ${all} MiB of memory`)
    expect((await plan(id, { offering: `999cpu-${all}mib` })).warnings).toMatch(
      RegExp(`999 is slow.*only ${all - 64} MiB`),
    )
    await machines.setOffering(id, '2cpu-8gib', signal())
    await expect(machines.start(id, signal())).rejects.toMatchObject(failure('capacity', 'Cannot allocate memory'))
  })
})

describe('the power', () => {
  it('never stops a transient domain, also if it became transient after the plan', async () => {
    const id = await startDomain(here)
    expect((await plan(id)).refusals).toBe('')
    await here.virsh('undefine', id)

    await expect(machines.stop(id, signal())).rejects.toMatchObject(failure('refused', 'a stop would delete it'))
    expect((await plan(id)).refusals).toContain('is transient')
    expect(await here.virsh('domstate', id)).toBe('running')
  })

  it('refuses a domain with a saved state', async () => {
    const id = await startDomain(here)
    await here.virsh('managedsave', id)

    expect((await plan(id, { offering: '1cpu-64mib' })).refusals).toContain('has a saved state')
    await expect(machines.setOffering(id, '1cpu-64mib', signal())).rejects.toMatchObject(failure('refused', 'saved'))
  })

  it('refuses a domain that restarts after each shutdown', async () => {
    const id = await defineDomain(here, { more: '<on_poweroff>restart</on_poweroff>' })
    expect((await plan(id)).refusals).toContain('does not stay off')
  })

  it('refuses a domain without a power button, until it has started with one', async () => {
    const devices = "<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>"
    const id = await defineDomain(here, { devices })
    const withButton = await definitionOf(id)
    await here.define(withButton.replace('<acpi/>', ''))
    await here.virsh('start', id)
    await here.define(withButton)

    expect((await plan(id)).refusals).toContain('ACPI')
    await expect(machines.stop(id, signal())).rejects.toMatchObject(failure('refused', 'ACPI'))
    await here.virsh(`destroy ${id}; start ${id}`)
    expect((await plan(id)).refusals).toBe('')
  })

  it('neither stops nor starts a paused domain', async () => {
    const id = await defineDomain(here)
    await here.virsh('start', id, '--paused')

    for (const verb of ['stop', 'start'] as const)
      await expect(machines[verb](id, signal())).rejects.toMatchObject(failure('throttled', 'virsh resume'))
    expect(await here.virsh('domstate', id)).toBe('paused')
  })

  it('delays a stop during a backup', async () => {
    const id = await startDomain(here)
    const backup = `<domainbackup mode='pull'><server transport='unix' socket='/run/backup'/></domainbackup>`
    await here.virsh('backup-begin', id, await here.file('backup.xml', backup))

    await expect(machines.stop(id, signal())).rejects.toMatchObject(failure('throttled', 'a job in progress'))
  })

  it('waits for a guest that ignores the power button, and names it', async () => {
    const id = await startDomain(here, { disk: '' })

    const state = await machines.operation((await machines.stop(id, signal())) ?? '', signal())

    expect(state).toMatchObject({ kind: 'running', why: 'the guest of vm has not shut down' })
    expect(await here.virsh('domstate', id)).toBe('running')
  })
})

describe('the root disk', () => {
  async function image(path: string, compat = '1.1'): Promise<string> {
    await here.run('qemu-img', 'create', '-f', 'qcow2', '-o', `compat=${compat}`, `${here.folder}/${path}`, '1G')
    return `${here.folder}/${path}`
  }

  it('grows the disk that boots, also as a volume of a pool, and no other', async () => {
    const [data, root] = [await image('disks/data'), await image('disks/root')]
    const volume = "<driver type='qcow2'/><source pool='disks' volume='root'/><target dev='vdb'/><boot order='1'/>"
    const id = await defineDomain(here, { disk: `${fileDisk(data, 'qcow2')}<disk type='volume'>${volume}</disk>` })

    await machines.growRootDisk(id, 3, signal())

    expect(await here.run('qemu-img', 'info', root)).toContain('virtual size: 3 GiB')
    expect(await here.run('qemu-img', 'info', data)).toContain('virtual size: 1 GiB')
    await here.virsh('start', id)
    expect((await theMachine(machines, id)).rootDiskGiB).toBe(3)
    expect(await plan(id, { rootDiskGiB: 4 })).toEqual({ refusals: '', warnings: '' })
  })

  it('refuses to grow a disk outside a pool, but accepts its present size', async () => {
    const id = await defineDomain(here, { disk: fileDisk(await image('outside'), 'qcow2') })

    expect((await plan(id, { rootDiskGiB: 2 })).refusals).toContain('not a file in a storage pool')
    expect((await plan(id, { rootDiskGiB: 1, offering: '1cpu-64mib' })).refusals).toBe('')
  })

  it('grows a disk with snapshots, unless it has qcow2 version 2', async () => {
    const old = await defineDomain(here, { name: 'old', disk: fileDisk(await image('disks/old', '0.10'), 'qcow2') })
    const id = await defineDomain(here, { disk: fileDisk(await image('disks/new'), 'qcow2') })
    await here.virsh(`snapshot-create-as ${old} one; snapshot-create-as ${id} one`)

    expect((await plan(old, { rootDiskGiB: 2 })).refusals).toContain('has snapshots')
    await machines.growRootDisk(id, 2, signal())
    expect((await theMachine(machines, id)).rootDiskGiB).toBe(2)
  })

  it('does not stop a domain whose disk was deleted, or whose network does not exist', async () => {
    const path = await image('disks/deleted')
    const id = await startDomain(here, { disk: fileDisk(path, 'qcow2') })
    await here.run('rm', path)
    await here.virsh('attach-interface', id, 'network', 'lan', '--config')

    expect((await plan(id)).refusals).toContain(`without the disk ${path} and the network lan`)
    await expect(machines.stop(id, signal())).rejects.toMatchObject(failure('refused', 'would not start again'))
  })

  const cdrom = (file: string): string =>
    `<disk type='file' device='cdrom'><source file='${file}'/><target dev='hdc'/></disk>`

  it.each<[string, string, (file: string) => DomainParts]>([
    ['base image', 'disks/base', () => ({ disk: fileDisk(`${here.folder}/disks/top`, 'qcow2') })],
    ['folder with the disk of cloud-init', 'seed/init', (file) => ({ devices: cdrom(file) })],
    [
      'Ignition file',
      'a.ign',
      (file) => ({ more: `<sysinfo type='fwcfg'><entry name='opt/a' file='${file}'/></sysinfo>` }),
    ],
    [
      'Ignition file from Terraform',
      'b.ign',
      (file) => ({
        more: `<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-fw_cfg'/><arg value='name=opt/a,file=${file}'/></commandline>`,
      }),
    ],
  ])('does not stop a domain whose %s was deleted', async (_, name, partsWith) => {
    await here.run('mkdir', `${here.folder}/seed`)
    const file = await image(name)
    await here.run('qemu-img', 'create', '-f', 'qcow2', '-b', file, '-F', 'qcow2', `${here.folder}/disks/top`)
    const id = await startDomain(here, partsWith(file))
    expect((await plan(id)).refusals).toBe('')

    await here.run('rm', '-r', file, `${here.folder}/seed`)

    await expect(machines.stop(id, signal())).rejects.toMatchObject(failure('refused', file))
    await here.virsh('destroy', id)
    await expect(here.virsh('start', id)).rejects.toThrow()
  })

  it('accepts a deleted CD that the next start does not use, and a volume that only the daemon sees', async () => {
    await here.virsh('pool-create-as own dir --target /run/own-pool --build; vol-create-as own data 1M')
    const installer = await image('installer')
    const id = await startDomain(here, { disk: fileDisk('/run/own-pool/data', 'raw'), devices: cdrom(installer) })
    await here.virsh('change-media', id, 'hdc', '--eject', '--config')
    await here.run('rm', installer)

    expect((await plan(id)).refusals).toBe('')
  })

  it('lists a domain whose disk is missing', async () => {
    await defineDomain(here, { disk: fileDisk('/missing', 'raw') })
    expect((await machines.list(signal())).machines).toMatchObject([
      { rootDiskGiB: null, rootDiskFixed: expect.any(String) },
    ])
  })
})

describe('several hypervisors', () => {
  afterEach(() => there.removeDomains())

  it('finds a domain by its UUID, and resizes it over SSH', async () => {
    const both = await machinesOn([LOCAL, OVER_SSH])
    const [namesake, id] = await Promise.all([startDomain(here), startDomain(there)])

    await ended(both, await both.stop(id, signal()))
    await both.setOffering(id, '1cpu-96mib', signal())
    await both.start(id, signal())

    expect((await both.list(signal())).machines).toMatchObject([
      { guest: { systemUuids: expect.arrayContaining([namesake]) }, power: 'running', offering: '2cpu-64mib' },
      { guest: { systemUuids: expect.arrayContaining([id]) }, power: 'running', offering: '1cpu-96mib' },
    ])
  })

  it('does not start the stopped twin of a domain, also while the other hypervisor is down', async () => {
    const both = await machinesOn([LOCAL, OVER_SSH])
    const id = await defineDomain(here, { uuid: await startDomain(there) })

    expect((await plan(id, {}, both)).refusals).toContain(`exists on ${LOCAL} and on ${OVER_SSH}`)
    await expect(both.start(id, signal())).rejects.toThrow('exists on')
    await there.setReachable(false)
    await expect(both.start(id, signal()).finally(() => there.setReachable(true))).rejects.toMatchObject(
      failure('unreachable', OVER_SSH),
    )
    expect(await here.virsh('domstate', id)).toBe('shut off')
  })

  it.each([
    ['NODEROLL_SSH_KNOWN_HOSTS', 'known_hosts', 'Host key verification failed'],
    ['NODEROLL_SSH_KEY_FILE', 'key', 'Permission denied'],
  ])('names a wrong key in %s', async (variable, file, why) => {
    const remote = await machinesOn([OVER_SSH], { [variable]: `${here.folder}/${file}` })
    await expect(remote.list(signal())).rejects.toMatchObject(failure('refused', why))
  })

  it('names a missing virsh', async () => {
    const without = await machinesOn([LOCAL], { PATH: here.folder })
    await expect(without.list(signal())).rejects.toMatchObject(failure('refused', 'has no virsh'))
  })

  it('accepts no URI with parameters', async () => {
    const remote = await machinesOn([`${OVER_SSH}?command=true`])
    await expect(remote.list(signal())).rejects.toMatchObject(failure('refused', 'without parameters'))
  })
})
