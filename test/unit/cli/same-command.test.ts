import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Command } from 'commander'
import { afterAll, expect, it } from 'vitest'
import { addJobOptions, readJob } from '../../../src/cli/input/job-options.ts'
import { sameCommand } from '../../../src/cli/input/repeated-options.ts'
import { changeLines, waysOn } from '../../../src/cli/output/change-text.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { checkRollout } from '../../../src/client/check-request.ts'
import { commandOf } from '../../../src/core/remedies/again.ts'
import { FAILED_CHANGE } from '../../cli/open-changes.ts'

const folder = mkdtempSync(join(tmpdir(), 'noderoll-spec-'))
afterAll(() => rmSync(folder, { recursive: true }))

it.each([
  '--task patch --node w-1 --node w-2',
  '--task kubeadm --kubernetes-version 1.34.3 --pool worker --max-unavailable 25%',
  '--task /srv/own --skip-node w-1 --limit 3',
  '--reboot --node w-1',
  '--reboot-if-required --max-unavailable 2',
  '--task ./tasks/own',
  '--undo',
])('the advice repeats the job of %s', async (line) => {
  const path = join(folder, 'spec.json')
  writeFileSync(
    path,
    JSON.stringify({
      cluster: 'prod',
      kubernetes: { context: 'prod' },
      machines: { provider: 'ssh', nodes: ['w-1', 'w-2'] },
    }),
  )
  const options = addJobOptions(new Command()).parse(line.split(' '), { from: 'user' }).opts()

  const spec = checkRollout(await readJob(path, { ...options, knownSpec: new KnownSpec() }))

  expect(commandOf(spec, process.cwd())?.join(' ')).toBe(`noderoll run --file SPEC ${line}`)
})

it.each([
  [{ taskLog: true }, ['--task-log']],
  [{ taskLog: false }, ['--no-task-log']],
  [{ strict: true }, ['--strict']],
])('the advice repeats the options %j', (options, words) => {
  const machines = { provider: 'ssh', nodes: ['w-1'] } as const
  const spec = checkRollout({ cluster: 'prod', kubernetes: { context: 'prod' }, machines, reboot: true, rollout: true })

  expect(sameCommand('run', spec, options)).toEqual([...(sameCommand('run', spec, {}) ?? []), ...words])
})

it('open changes of different jobs each show their own command', () => {
  const patch = { ...FAILED_CHANGE, command: ['noderoll', 'start', '--task', '/my task'] }
  const reboot = { ...FAILED_CHANGE, command: ['noderoll', 'run', '--reboot'] }

  expect(waysOn('prod', [patch, patch])).toContain("  noderoll start --task '/my task'")
  expect(waysOn('prod', [patch, reboot]).join()).not.toMatch(/--task|--reboot/)
  expect(changeLines([patch, reboot]).join()).toMatch(/--task.*--reboot/)
})
