import { randomUUID } from 'node:crypto'
import { chmod, open as openFile, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { checkNewRollout, checkRollout } from '../../../src/client/check-request.ts'
import { type Access, referencesIn } from '../../../src/core/access/access.ts'
import { matchMachines, membership } from '../../../src/core/cluster/membership.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import { hostMemoryWarnings } from '../../../src/providers/program/host-memory.ts'
import { toMachine } from '../../../src/providers/program/machine.ts'
import { ProgramMachines } from '../../../src/providers/program/machines.ts'
import { program as provider } from '../../../src/providers/program/provider.ts'
import { runProgram } from '../../../src/providers/program/run.ts'
import { notAllowed } from '../../../src/worker/allowed.ts'
import { aNode, aPool } from '../../support/builders.ts'
import { deadline } from '../../support/deadline.ts'
import { folderWith } from '../../support/ssh/folder-with.ts'
import { waitUntil } from '../../support/wait.ts'
import { signal } from '../machines-contract.ts'

const VM = { id: '101', name: 'w-1', systemUuid: randomUUID(), power: 'running', cpu: 2, memoryMiB: 4096 } as const
const { id } = toMachine(VM)

const prints = (answer: object): string => `echo '${JSON.stringify({ version: 1, ...answer })}'`
const describes = (machine: object, otherwise: string): string =>
  `if [ "$1" = describe ]; then ${prints({ machines: [{ ...VM, ...machine }] })}; else ${otherwise}; fi`
const open = (program: string): ProgramMachines => new ProgramMachines({ program }, process.env)
const failure = (kind: string, text: string): object => ({ kind, message: expect.stringContaining(text) })

async function script(body: string): Promise<string> {
  const path = join(await folderWith({ driver: `#!/bin/sh\n${body}\n` }), 'driver')
  await chmod(path, 0o700)
  return path
}

function specOf(options: object, offering = 'small', check = checkNewRollout): RolloutSpec {
  const machines = { provider: 'program', ...options }
  return check({ cluster: 'prod', kubernetes: { inCluster: true }, machines, pools: { worker: { offering } } })
}

describe('a faulty program', () => {
  it.each(
    [
      ['echo $((40 + 2))-secret >&2; exit 3', 'ended with exit code 3'],
      ['kill -KILL $$', 'ended with SIGKILL'],
      [`${prints({ machines: [] })}; exit 1`, 'ended with exit code 1'],
      ['echo 42-secret', 'did not print exactly one JSON object'],
      ['yes', 'printed more than 8 MiB'],
      [prints({}), 'machines: is missing'],
      [prints({ version: 2, machines: [] }), 'version: '],
      [prints({ machines: [{ ...VM, power: '42-secret' }] }), 'machines.0.power'],
      [prints({ machines: [{ ...VM, systemUuid: null }] }), 'needs systemUuid or providerId'],
      [prints({ machines: [VM, VM] }), 'the same id'],
    ].map(([body = '', why = '']) => [why, body]),
  )('fails the first list with "%s", without its output', async (why, body) => {
    const error = await open(await script(body))
      .list(signal())
      .catch((thrown) => thrown)

    expect(error).toMatchObject(failure('refused', why))
    expect(error.message).not.toContain('42-secret')
  })

  it('is named if it is missing or not executable, and gets another try if it has worked before', async () => {
    const path = await script(describes({}, ':'))
    const machines = open(path)
    await machines.list(signal())

    await chmod(path, 0o600)
    await expect(open(path).list(signal())).rejects.toMatchObject(failure('refused', 'chmod +x'))
    await rm(path)
    await expect(open(path).list(signal())).rejects.toMatchObject(failure('refused', `${path} does not exist`))
    await expect(machines.list(signal())).rejects.toMatchObject({ kind: 'unreachable' })
  })

  it('gets another try while an update writes its file', async () => {
    const path = await script(describes({}, ':'))
    const update = await openFile(path, 'w')

    await expect(
      open(path)
        .start(id, signal())
        .finally(() => update.close()),
    ).rejects.toMatchObject({ kind: 'unreachable' })
  })

  it('is killed with its children if it hangs', async () => {
    const path = await script('sleep 600 & echo $! >"$0.pid"; wait')

    await expect(open(path).list(deadline())).rejects.toMatchObject(
      failure('unreachable', 'did not answer within 18 s'),
    )

    const command = `/proc/${Number(await readFile(`${path}.pid`, 'utf8'))}/cmdline`
    await waitUntil(async () => (await readFile(command, 'utf8').catch(() => '')) === '', {
      for: 'the end of the child',
    })
  })

  it.each([
    ['another id', { id: '102' }],
    ['the same id, but another UUID', { systemUuid: randomUUID() }],
  ])('gets no stop if it describes a VM with %s', async (_, other) => {
    const path = await script(describes(other, 'touch "$0.stopped"'))

    await expect(open(path).stop(id, signal())).rejects.toMatchObject(failure('refused', `instead of ${id}`))
    await expect(readFile(`${path}.stopped`)).rejects.toThrow('ENOENT')
  })

  it('proves nothing by accepting a resize', async () => {
    const machines = open(await script(describes({ power: 'stopped' }, prints({}))))
    const operation = (await machines.setOffering(id, '4cpu-8gib', signal())) ?? ''
    const longAgo = JSON.stringify({ ...JSON.parse(operation), atMs: 0 })

    expect(await machines.operation(operation, signal())).toEqual({ kind: 'running' })
    expect(await machines.operation(longAgo, signal())).toMatchObject({ kind: 'failed' })
  })
})

describe('a call', () => {
  it.each([
    ['capacity', prints({ error: { kind: 'noCapacity', message: 'full' } })],
    ['throttled', prints({ error: { kind: 'notNow', message: 'locked' } })],
    ['refused', `${prints({ error: { kind: 'failed', message: 'no' } })}; exit 1`],
    ['unreachable', 'exit 1'],
  ])('ends as %s after: %s', async (kind, body) => {
    await expect(open(await script(describes({}, body))).stop(id, signal())).rejects.toMatchObject({ kind })
  })

  it.each([
    ['noCapacity', 'capacity'],
    ['notNow', 'notYet'],
    ['failed', 'failed'],
  ])('keeps the cause of an operation that later ends with %s', async (kind, end) => {
    const failed = prints({ machines: [VM], operationError: { kind, message: 'the cause' } })
    const machines = open(
      await script(`if grep -q task-7; then ${failed}; exit; fi; ${describes({}, prints({ operation: 'task-7' }))}`),
    )

    const state = await machines.operation((await machines.stop(id, signal())) ?? '', signal())

    expect(state).toEqual({ kind: end, why: expect.stringContaining('the cause') })
  })

  it('lets a program behind a link find the files beside it, also after an update', async () => {
    const link = join(await folderWith({}), 'link')
    const machines = open(link)
    for (const name of ['old', 'new']) {
      const program = await script('. "$(dirname "$0")/verbs.sh"')
      await writeFile(join(dirname(program), 'verbs.sh'), describes({ name }, ':'))
      await rm(link, { force: true })
      await symlink(program, link)

      expect((await machines.list(signal())).machines).toMatchObject([{ name }])
    }
  })

  it('passes the verb, the request and few variables', async () => {
    const record = `echo "$* $NODEROLL_PROGRAM_TOKEN,$TEMPORAL_API_KEY$HCLOUD_TOKEN $(cat)" >"$0.got"; ${prints({})}`
    const program = await script(describes({ power: 'stopped' }, record))
    const env = { ...process.env, NODEROLL_PROGRAM_TOKEN: 'own', TEMPORAL_API_KEY: 'other', HCLOUD_TOKEN: 'other' }

    await new ProgramMachines({ program, targets: ['a b'] }, env).setOffering(id, '4cpu-8gib', signal())

    const request = {
      version: 1,
      targets: ['a b'],
      id: '101',
      change: { offering: '4cpu-8gib', cpu: 4, memoryMiB: 8192 },
    }
    expect(await readFile(`${program}.got`, 'utf8')).toBe(`resize own, ${JSON.stringify(request)}\n`)
  })
})

describe('the spec', () => {
  it.each([
    ['4cpu-8192mib', '4cpu-8gib'],
    ['04vCPUs-8Gi', '4cpu-8gib'],
    ['2cpu-1.5GiB', '2cpu-1536mib'],
    ['2cpu-8GB', '2cpu-8GB'],
    ['Standard_D2', 'Standard_D2'],
  ])('reads the offering %s as %s', (written, offering) => {
    expect(specOf({ program: './driver' }, written).pools[0]?.asked.offerings).toEqual([offering])
  })

  it.each([
    [{ program: 'virsh' }, 'or a path'],
    [{ program: 'libvirt' }, 'must list the hypervisors'],
    ...['kvm-1', 'qemu+ssh://kvm-1/system?command=true', 'qemu+ext:///system', 'qemu+ssh://-v/system'].map(
      (uri): [object, string] => [{ program: 'libvirt', targets: [uri] }, 'without parameters'],
    ),
  ])('refuses %j', (options, why) => {
    expect(provider.options.safeParse(options).error?.message).toContain(why)
  })
})

describe('a password in a target', () => {
  it.each(['https://admin:42-secret@pve', 'url=https://root@pam:42-secret@pve:8006/', 'redis://:a/42-secret@db'])(
    'is refused in %s, but a running rollout continues without printing it',
    async (target) => {
      const options = { program: await script('exit 1'), targets: [target] }
      const running = new ProgramMachines(
        provider.options.parse(specOf(options, 'small', checkRollout).target.machines.options),
        process.env,
      )

      expect(() => specOf(options)).toThrow(/^(?!.*42-secret).*machines.targets/)
      await expect(running.list(signal())).rejects.toThrow(/^(?!.*42-secret).*exit code 1/)
    },
  )

  it.each([
    'ssh://ops@kvm:22/system',
    'https://pve:8006/root@pam',
    'https://pve:8006?user=root@pam',
    'https://[::1]:8006/a@b',
  ])('is not seen in %s', (target) => {
    expect(specOf({ program: './driver', targets: [target] }).target.machines.options.targets).toEqual([target])
  })
})

describe('a shared worker', () => {
  function refused(options: object, access: Access): string[] {
    const { target } = specOf(options)
    return notAllowed(referencesIn(target, provider.naming, {}), target.kubernetes, access).map(({ where }) => where)
  }

  it('runs only the listed file, under any link', async () => {
    const program = await script(':')
    await symlink(program, `${program}.link`)

    expect(refused({ program: `${program}.link` }, { programs: [program] })).toEqual([])
    for (const access of [{}, { files: [program], tasks: [program] }, { programs: [dirname(program), 'libvirt'] }])
      expect(refused({ program }, access)).toEqual(['machines.program'])
    expect(refused({ program: './proxmox' }, { programs: ['proxmox'] })).toEqual(['machines.program'])
    const proxmox = { program: 'proxmox', targets: ['https://pve1:8006'] }
    expect(refused(proxmox, { programs: ['libvirt'] })).toEqual(['machines.program', 'machines.targets'])
    expect(refused(proxmox, { programs: ['proxmox'], programTargets: proxmox.targets })).toEqual([])
    expect(refused({ program: './libvirt' }, { programs: ['libvirt'] })).toEqual(['machines.program'])
  })

  it('passes only the listed targets', () => {
    const access = { programs: ['libvirt', '/driver'], programTargets: ['qemu:///system', 'https://pve'] }

    expect(refused({ program: 'libvirt', targets: ['qemu:///system'] }, access)).toEqual([])
    expect(refused({ program: 'libvirt', targets: ['qemu:///session'] }, access)).toEqual(['machines.targets'])
    expect(refused({ program: '/driver', targets: ['a=https://pve'] }, access)).toEqual(['machines.targets'])
  })
})

it.each([
  ['the UUID, in any case', { systemUuid: VM.systemUuid.toUpperCase() }, [{ name: 'other' }], 1],
  ['the UUID beside a providerID', { providerId: 'metal3://a' }, [{}], 1],
  ['only the name', { systemUuid: randomUUID() }, [{}], 0],
  ['the name, and no UUID', { systemUuid: null }, [{}], 0],
  ['the UUID of two clones', {}, [{}, { id: '102' }], 2],
])('matches a Node that has %s', (_, fields, described, count) => {
  const node = aNode('w-1', { providerId: null, systemUuid: VM.systemUuid, ...fields })
  const machines = described.map((one) => toMachine({ ...VM, ...one }))

  expect(matchMachines([node], machines).get('w-1')).toHaveLength(count)
})

it('adds up the growth on each hypervisor', () => {
  const growths = ['a', 'a', 'b'].map((name) => ({ host: { name, freeMemoryMiB: 1500 }, memoryMiB: 1000 }))
  const rebootOnFullHost = { host: { name: 'c', freeMemoryMiB: -500 }, memoryMiB: 0 }

  expect(hostMemoryWarnings([...growths, rebootOnFullHost])).toEqual([expect.stringContaining('on a grow by 2000 MiB')])
})

it('takes the answer of a program that leaves a job in the background', async () => {
  const { stdout } = await runProgram(['sh', '-c', 'sleep 600 & echo $!'], '', process.env, AbortSignal.timeout(30_000))

  expect(process.kill(Number.parseInt(stdout, 10))).toBe(true)
})

it('finds a guest that shows the first three parts of its UUID reversed', () => {
  const machine = toMachine({ ...VM, systemUuid: '42371b0c-3a9e-4d61-8c27-5e0a4b9d1f36' })
  const node = aNode('w-1', { systemUuid: '0C1B3742-9E3A-614D-8C27-5E0A4B9D1F36' })

  expect(matchMachines([node], [machine]).get('w-1')).toEqual([machine])
})

it('refuses a node whose VM has a copy, and names both', () => {
  const machines = [VM, { ...VM, id: '901', power: 'stopped' } as const].map(toMachine)

  expect(membership([aPool('worker')], [aNode('w-1', { systemUuid: VM.systemUuid })], machines)).toMatchObject({
    members: [],
    problems: [
      { what: expect.stringMatching(/101@.*running.*901@.*stopped/), fix: expect.stringContaining('new UUID') },
    ],
  })
})
