import { spawn } from 'node:child_process'
import { chmod, cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { ROOT } from '../../scripts/install.mjs'
import { ensureTemporalCli } from '../../scripts/programs/temporal-cli.mjs'
import { rowsOf } from '../../src/cli/output/layout.ts'
import { CommandProcess } from '../support/rollout/command.ts'
import { compileCache } from '../support/run/compiled.ts'
import { waitUntil } from '../support/wait.ts'

const WITHOUT_ROOT = 'data:text/javascript,if (process.getuid() === 0) process.setuid(65534)'
let folder: string

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'noderoll-ending-'))
})
afterEach(() => rm(folder, { recursive: true }))

async function startDemo(args: readonly string[], more: NodeJS.ProcessEnv = {}): Promise<CommandProcess> {
  const TEMPORAL_CLI = join(folder, 'temporal')
  await writeFile(TEMPORAL_CLI, `#!/bin/sh\necho $$ > "$0.pid"\nexec "${await ensureTemporalCli()}" "$@"`, {
    mode: 0o755,
  })
  const env = { ...process.env, ...(await compileCache()), TMPDIR: folder, TEMPORAL_CLI, ...more }
  const demo = new CommandProcess(spawn(process.execPath, ['demo/main.ts', ...args], { cwd: ROOT, env }))
  onTestFinished(() => demo.kill())
  return demo
}

async function temporalPid(): Promise<number> {
  return Number(await readFile(join(folder, 'temporal.pid'), 'utf8'))
}

async function expectNothingLeft(): Promise<void> {
  const pid = await temporalPid()
  expect(() => process.kill(pid, 0)).toThrow('ESRCH')
  expect((await readdir(folder)).filter((name) => name.startsWith('noderoll-'))).toEqual([])
}

it('a demo that needs root says so before it installs anything', async () => {
  for (const file of ['scripts/demo.mjs', 'scripts/install.mjs', 'scripts/require-node.mjs'])
    await cp(join(ROOT, file), join(folder, file))
  await chmod(folder, 0o755)
  const args = ['--import', WITHOUT_ROOT, 'scripts/demo.mjs', '--task', 'patch', '--provider=ssh']
  const demo = new CommandProcess(spawn(process.execPath, args, { cwd: folder, env: { PATH: folder } }))

  expect(await demo.ended).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining('needs root on Linux') })
})

it('a kept demo cleans up and exits if its hosts do not start', async () => {
  await writeFile(join(folder, 'ssh-keygen'), '#!/bin/sh\necho no key >&2\nexit 1', { mode: 0o755 })
  const demo = await startDemo(['--keep', '--provider', 'ssh'], { PATH: `${folder}:${process.env.PATH}` })

  expect(await demo.ended).toMatchObject({ code: 1, stderr: expect.stringMatching(/no key|need root/) })
  await expectNothingLeft()
})

it('a kept demo cleans up and exits if its Temporal server dies', async () => {
  const demo = await startDemo(['--keep'])
  await demo.said('Everything keeps running')
  process.kill(await temporalPid(), 'SIGKILL')

  expect(await demo.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('Temporal server has stopped') })
  await expectNothingLeft()
})

it('Ctrl-C during the rollout ends the demo, which does not claim that the rollout continues', async () => {
  const demo = await startDemo([])
  await demo.said(/resize 6 nodes.*The rollout has started.*drain/s)
  demo.signal('SIGINT')

  expect(await demo.ended).toMatchObject({ code: 130, stderr: 'noderoll: interrupted\n' })
  expect(demo.stdout).not.toContain('stayed up')
  await expectNothingLeft()
})

it('a kept failure leaves its stop on the screen, and the advice of its report works as printed', async () => {
  const demo = await startDemo(['--keep', '--fail', 'network'])
  await waitUntil(() => demo.stdout.includes('  source '), { for: 'the end of the rollout', timeoutMs: 180_000 })
  const [, script] = / {2}source (\S+)/.exec(demo.stdout) ?? []
  const type = (line: string) => new CommandProcess(spawn('bash', ['-c', `source ${script}; ${line}`])).ended

  const closing = demo.stdout.slice(demo.stdout.search(/.*The rollout ended/)).split('\n')
  expect(rowsOf(closing, 80)).toBeLessThan(10)
  expect(demo.stdout).not.toContain('workloads.timeout')
  const { stdout: report } = await type('noderoll report demo')
  const [accept = 'false', undo = 'false'] = ['accept', 'undo'].map((name) => report.match(`noderoll ${name}.*`)?.[0])
  expect(await type(accept.replace('TEXT', 'known'))).toMatchObject({ code: 0 })
  expect(await type(undo)).toMatchObject({ code: 0 })
  demo.signal('SIGINT')
  await demo.ended
}, 300_000)
