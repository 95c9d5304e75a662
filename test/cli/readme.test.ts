import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmod, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { run } from '../../scripts/cache.mjs'
import { ROOT } from '../../scripts/install.mjs'
import { offerings } from '../support/open-change/bad-change.js'
import { addBudget, BUDGETS, runWorkload } from '../support/rollout/batch-pods.js'
import { CommandBed } from '../support/rollout/command.js'
import { describeRollout } from '../support/rollout/describe-rollout.js'
import { temporalCli } from '../support/rollout/local-commands.js'
import { compiled } from '../support/run/compiled.js'
import { freePort } from '../support/run/ports.js'
import { workflowBundle } from '../support/temporal/bundle.js'
import { withDefaultPortAt } from '../support/temporal/default-port.js'
import { waitUntil } from '../support/wait.js'

const [, SECTION = ''] =
  /## With Temporal's own tools(.*?)\n## /s.exec(await readFile(join(ROOT, 'README.md'), 'utf8')) ?? []
const [SERVERS = '', STEERING = '', PROGRAM = ''] = [...SECTION.matchAll(/```\w+\n(.*?)\n```/gs)].map(
  ([, code]) => code,
)

describeRollout("the README's way with Temporal's own tools", {}, (bed) => {
  /** An empty folder. Only the port of Temporal differs, because a developer's server may have the usual one. */
  async function openTerminal(port: number) {
    const commands = await CommandBed.open()
    onTestFinished(() => commands.close())
    const { folder: cwd } = commands
    const programs = {
      noderoll: `exec '${process.execPath}' '${await compiled('src/cli/main.ts')}' "$@"`,
      temporal: `[ "$1" = server ] && at='--port ${port} --headless' || at='--address 127.0.0.1:${port}'\nexec '${await temporalCli()}' "$@" $at`,
    }
    for (const [name, script] of Object.entries(programs))
      await chmod(await commands.file(name, `#!/bin/sh\n${script}`), 0o755)
    await commands.file('rollout.yaml', {
      ...bed.target(),
      rollout: true,
      pools: { worker: { offering: 'large' } },
      verify: { settle: 0 },
    })
    await commands.file('start.mjs', PROGRAM)
    await symlink(join(ROOT, 'node_modules'), join(cwd, 'node_modules'))
    const env = {
      HOME: cwd,
      TEMPORAL_ADDRESS: `127.0.0.1:${port}`,
      PATH: `${cwd}:${process.env.PATH}`,
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', bed.access),
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      ...withDefaultPortAt(port),
    }
    const keepRunning = (line = 'false') => {
      const child = spawn('sh', ['-c', `exec ${line}`], { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] })
      child.stderr.on('data', (text) => process.stderr.write(text))
      const ended = once(child, 'close')
      onTestFinished(async () => {
        child.kill('SIGKILL')
        await ended
      })
    }
    return { keepRunning, type: (line = 'false') => run('sh', ['-c', line], { cwd, env }) }
  }

  it('CKS-27 starts, queries and cancels a rollout as printed, and finishes it from the SDK', async () => {
    await bed.startCluster({ workers: 2 })
    // The budget holds the first drain until the cancel has arrived.
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, preferred: 'w-1' })
    await addBudget(bed.kube.api, 'web', 1)
    const port = await freePort()
    const { keepRunning, type } = await openTerminal(port)
    const [server, worker, convert, start, query, cancel, result, ...others] = `${SERVERS}\n${STEERING}`.split('\n')
    expect(others).toEqual([])

    keepRunning(server)
    await waitUntil(() => type('temporal workflow count'), { for: 'the server', everyMs: 500 })
    keepRunning(worker)
    await type(convert)
    await type(start)
    await waitUntil(async () => /"step":\s*"drain"/.test(await type(query)), {
      for: 'the drain',
      everyMs: 1_000,
      timeoutMs: 180_000,
    })
    await type(cancel)
    await bed.kube.api.ok('DELETE', `${BUDGETS}/web`)

    expect(await type(result)).toMatch(/"outcome":\s*"cancelled"/)
    expect(offerings(bed)).toEqual(['large', 'small'])
    expect(await type('node start.mjs')).toMatch(/phase: .*outcome: 'done'/s)
    expect(offerings(bed)).toEqual(['large', 'large'])
  })
})
