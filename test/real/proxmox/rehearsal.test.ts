import { chmod, readFile } from 'node:fs/promises'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest'
import { FakeProxmox, PROXMOX_DRIVER } from '../../support/proxmox/fake-proxmox.ts'
import { grantAsManual } from '../../support/proxmox/rights-of-manual.ts'
import { CommandBed, type CommandProcess } from '../../support/rollout/command.ts'

const AS_BEFORE = { status: 'running', cores: '2', memory: '2048' }

const pve = new FakeProxmox()
beforeAll(() => pve.start())
afterEach(() => pve.vmAfter('reset()'))
afterAll(() => pve.stop())

/** Rehearses a copy of the sample driver, with `right` replaced by `wrong`. */
async function rehearse(args: string[], right = '', wrong = ''): Promise<CommandProcess> {
  const commands = await CommandBed.open(pve.env)
  onTestFinished(() => commands.close())
  const source = await readFile(PROXMOX_DRIVER, 'utf8')
  expect(source).toContain(right)
  await chmod(await commands.file('driver.mjs', source.replace(right, wrong)), 0o700)
  return commands.start([
    'rehearse',
    './driver.mjs',
    '--target',
    pve.url,
    '--id',
    '101',
    '--offering',
    '4cpu-4096mib',
    ...args,
  ])
}

it('passes a correct driver after the user has typed the name, and restores the size', async () => {
  const command = await rehearse(['--root-disk-gib', '40'])
  command.write('spare\n')
  const { code, stdout, stderr } = await command.ended

  expect(code, stdout + stderr).toBe(0)
  expect(stdout.match(/(stop|resize|start)(?= \{)/g)?.join(' ')).toBe(
    'stop stop resize resize resize resize start start stop resize start',
  )
  expect(await pve.vmAfter()).toMatchObject({ ...AS_BEFORE, scsi1: expect.stringContaining('size=40G') })
})

it('passes the built-in driver with the command and the rights of the manual', async () => {
  const page = await readFile(new URL('../../../docs/proxmox.md', import.meta.url), 'utf8')
  await grantAsManual(pve)
  const [, line = ''] = /^noderoll (rehearse .*)/m.exec(page) ?? []
  const commands = await CommandBed.open(pve.env)
  onTestFinished(() => commands.close())

  const ended = await commands.run([...line.replace(/https:\S+/, pve.url).split(' '), '--yes'])

  expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining('running (4cpu-4gib') })
  expect(await pve.vmAfter()).toMatchObject(AS_BEFORE)
})

it.each([
  ['no answer', [], ''],
  ['another answer than the name', [], 'y\n'],
  ['an unknown id', ['--yes', '--id', '102'], ''],
  ['the present size', ['--yes', '--offering', '2cpu-2gib'], ''],
  ['a size that the driver refuses', ['--yes', '--offering', '8cpu-2gib'], ''],
  ['a smaller disk', ['--yes', '--root-disk-gib', '8'], ''],
])('changes nothing after %s', async (_, args, typed) => {
  const command = await rehearse(args)
  command.write(typed)

  expect(await command.ended).toMatchObject({ code: 1, stdout: expect.stringContaining('Nothing was changed') })
  expect(await pve.vmAfter("vm.config['tasks'] = pve.tasklog")).toMatchObject({ ...AS_BEFORE, tasks: [] })
})

it('shows the stack of a typo in start, and says that the VM is off', async () => {
  const { ended } = await rehearse(['--yes'], 'function start({ path,', 'function start({ pth,')

  expect(await ended).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('spare may be off'),
    stderr: expect.stringContaining('path is not defined'),
  })
  expect(await pve.vmAfter()).toMatchObject({ ...AS_BEFORE, status: 'stopped' })
})

it.each([
  ['pending size', "Number(status.status === 'running')", '0'],
  ['repeated resize', 'size: `', 'size: `+'],
  ['while that VM is stopped', '.filter(uuidOf)', ".filter((vm) => id || vm.status.status === 'running')"],
])('fails with "%s", and restores the size', async (why, right, wrong) => {
  const { ended } = await rehearse(['--yes', '--root-disk-gib', '40'], right, wrong)

  expect(await ended).toMatchObject({ code: 1, stdout: expect.stringMatching(`FAILED: .*${why}`) })
  expect(await pve.vmAfter()).toMatchObject(AS_BEFORE)
})

it('starts the VM again if describe fails while it is off', async () => {
  const { ended } = await rehearse(['--yes'], '    cpu,\n', "    cpu: vm.status.status === 'running' ? cpu : 0,\n")

  expect(await ended).toMatchObject({ code: 1 })
  expect(await pve.vmAfter()).toMatchObject(AS_BEFORE)
})

it('restores the VM after Ctrl-C', async () => {
  const command = await rehearse(['--yes'])
  await command.said('stopped (4cpu-4gib')

  command.signal('SIGINT')

  expect(await command.ended).toMatchObject({ code: 1 })
  expect(await pve.vmAfter()).toMatchObject(AS_BEFORE)
})
