import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readReport } from '../../../src/client/report/read-report.ts'
import type { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { commandsFor, reportIn } from '../../support/rollout/run-commands.ts'
import { aKernel, installKernel, releaseOf } from '../../support/ssh/example-kernels.ts'
import { aPackage, Barrier } from '../../support/ssh/example-packages.ts'
import { HostsBed } from '../../support/ssh/hosts-bed.ts'
import { OwnTask } from '../../support/ssh/own-task.ts'
import { startWithPackages } from '../../support/ssh/patch-bed.ts'
import { waitUntil } from '../../support/wait.ts'

const REPORTS = ['json', 'md', 'html'].flatMap((format) => ['--report', `report.${format}`])
const count = (text: string, part: string): number => text.split(part).length - 1

/** The reports, the log of the worker, and the database of Temporal. */
async function allFilesOf({ folder }: CommandBed): Promise<string> {
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((one) => one.isFile())
  return (await Promise.all(files.map((one) => readFile(join(one.parentPath, one.name), 'latin1')))).join()
}

describeRollout('the morning after a task', {}, (bed) => {
  const ssh = new HostsBed(bed)

  it('says once why apt has failed, and the retry on another computer reports both hosts', async () => {
    const { repository, spec, first, second } = await startWithPackages(ssh, 'apt', aPackage('openssl', 1))
    await repository.publish([aPackage('openssl', 1), ...aKernel('apt', 1)])
    await Promise.all([first, second].map((host) => installKernel(host, 'apt', 4)))
    const after = '[ ! -e /etc/full ] || { echo "No space left: https://ada:hunter2@mirror.example/"; exit 1; }'
    await repository.publish([aPackage('openssl', 2, { after }), ...aKernel('apt', 2)])
    await second.run('touch /etc/full')
    const { task: _, ...written } = spec
    const night = await commandsFor(written, ssh.hosts.environment)
    const morning = await commandsFor({}, ssh.hosts.environment)
    await morning.file('prod.yaml', written)

    const failed = await night.run(['run', '--task', 'patch', '--yes', '--task-log', ...REPORTS])
    const status = await morning.run(['status', 'prod.yaml'])
    const markdown = await readFile(join(night.folder, 'report.md'), 'utf8')

    expect(failed.code).toBe(1)
    expect(failed.stderr).toContain('| No space left: https://mirror.example/')
    for (const text of [failed.stdout + failed.stderr, markdown])
      expect(text).toContain(` noderoll run --task patch ${REPORTS.join(' ')} --task-log\n`)
    for (const text of [failed.stdout + failed.stderr, status.stdout, markdown])
      expect(count(text, 'exit code 100')).toBe(1)
    const stored = (await allFilesOf(night)) + JSON.stringify([await bed.record(), await bed.nodes()])
    expect([stored.includes('awaitTask'), /No space left|hunter2/.test(stored)]).toEqual([true, false])
    const broken = (await reportIn(night)).nodes[1]
    expect(broken).toMatchObject({ name: 'w-2', outcome: 'failed', rebooted: false, outOfService: [{ end: null }] })
    expect(broken?.packages).toContainEqual({ name: 'openssl', from: '1', to: '2 (half-configured)' })

    await second.run('rm /etc/full')
    const [, advice = ''] = / {2}noderoll (run .*)$/m.exec(status.stdout) ?? []
    expect(advice).toBe(`run --file prod.yaml --task patch ${REPORTS.join(' ')} --task-log`)
    expect(await morning.run([...advice.split(' '), '--yes'])).toMatchObject({ code: 0 })

    const report = await reportIn(morning)
    const patched = {
      packages: [
        { name: `linux-image-${releaseOf('apt', 2)}`, from: null, to: '6.1.2' },
        { name: 'linux-image-amd64', from: '6.1.1', to: '6.1.2' },
        { name: 'openssl', from: '1', to: '2' },
      ],
      kernel: { from: releaseOf('apt', 1), to: await second.run('uname -r') },
      rebooted: true,
      outOfService: [{ end: expect.any(String) }],
    }
    expect(report).toMatchObject({ earlier: [{ name: 'w-1', ...patched }], nodes: [{ name: 'w-2', ...patched }] })
    expect(Date.parse(report.nodes[0]?.outOfService?.[0]?.start ?? '')).toBeLessThan(Date.parse(broken?.end ?? ''))
  })

  it('reports what dnf has installed for a rollout that ended in the middle, and names the other host', async () => {
    const { repository, spec, first } = await startWithPackages(ssh, 'dnf', aPackage('openssl', 1))
    const barrier = new Barrier('openssl')
    await repository.publish([aPackage('openssl', 2, { after: barrier.script })])
    await barrier.close(first)
    await bed.startWorker()
    const job = { ...spec, skipNodes: ['w-2'] }
    const rollAndReport = async () => {
      const handle = await bed.start(job)
      expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed' })
      return readReport(bed.client, { cluster: 'prod', workflowId: handle.workflowId, runId: null })
    }

    const killed = await bed.start(job)
    await barrier.reached(first)
    await killed.terminate()
    await barrier.open(first)
    await waitUntil(() => first.run('ls /var/lib/noderoll/tasks/patch/runs/apply-*/exit'), { for: 'the end of apply' })
    const finished = await rollAndReport()
    await repository.publish([aPackage('openssl', 3)])
    const nextMonth = await rollAndReport()

    expect(finished.nodes).toMatchObject([{ name: 'w-1', packages: [{ name: 'openssl', from: '1-1', to: '2-1' }] }])
    expect(finished.otherNodes).toMatchObject([{ group: 'notChecked', names: ['w-2'] }])
    expect(nextMonth.nodes).toMatchObject([{ packages: [{ name: 'openssl', from: '2-1', to: '3-1' }] }])
  })

  it('keeps the log hidden in the command that it advises', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    const task = await OwnTask.create(ssh, { apply: 'exit 3' })
    const commands = await commandsFor(task.spec(), ssh.hosts.environment)

    const { stderr } = await commands.run(['run', '--yes', '--local', '--no-task-log'])

    expect(stderr).toContain(`noderoll run --task ${task.path} --no-task-log --local`)
  })

  it('shows the log of a failed check, prepare and last check', async () => {
    await ssh.start({ nodes: ['w-1', 'w-2'] })
    const fail = (what: string): string => `seq 20000; echo "${what} is broken" >&2; exit 3`
    const task = await OwnTask.create(ssh, { check: fail('check') })
    const commands = await commandsFor(task.spec(), ssh.hosts.environment)

    const check = await commands.run(['run', '--yes', '--task-log'])
    await task.write({ check: 'echo "outdated: old"', prepare: fail('prepare') })
    const prepare = await commands.run(['run', '--yes', '--task-log'])
    await task.write({ check: `[ ! -e /etc/wanted ] || { ${fail('verify')}; }; echo "outdated: old"`, prepare: ':' })
    const verify = await commands.run(['run', '--yes', '--task-log', ...REPORTS])

    expect([check, prepare, verify].map(({ code }) => code)).toEqual([3, 3, 1])
    for (const [name, { stderr }] of Object.entries({ check, prepare, verify })) {
      expect(count(stderr, `| ${name} is broken`), name).toBe(1)
      expect(count(stderr, '  | '), name).toBe(15)
      expect(stderr).toContain(`noderoll run --task ${task.path}`)
    }
    expect(count(prepare.stderr, 'exit code 3')).toBe(1)
    expect((await allFilesOf(commands)).includes('is broken')).toBe(false)
  })
})
