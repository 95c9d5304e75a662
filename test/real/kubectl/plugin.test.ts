import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { fixedCluster } from '../../local/check/fixed-cluster.ts'
import { CommandBed, type Ended } from '../../support/rollout/command.ts'
import { compiled } from '../../support/run/compiled.ts'
import { realControlPlane } from '../../support/run/parts.ts'

const WITHOUT_KUBECTL = /(?<!kubectl )noderoll (\[|check|drain|init|plan|run|start|cancel)\b.*/g

/** Returns the shell of a computer that has kubectl and the plugin, but no command `noderoll`. */
async function withPlugin(): Promise<(line: string) => Promise<Ended>> {
  const KUBECONFIG = await fixedCluster({ nodes: { a: {}, b: {} }, apps: { debug: { on: ['a'], kind: 'Pod' } } })
  const commands = await CommandBed.open({ KUBECONFIG, PATH: dirname((await realControlPlane()).kubectl) })
  onTestFinished(() => commands.close())
  const program = `#!${process.execPath}\nimport(${JSON.stringify(await compiled('src/cli/main.ts'))})`
  await writeFile(join(commands.folder, 'kubectl-noderoll'), program, { mode: 0o755 })
  return (line) => commands.runProgram('/bin/sh', ['-c', `PATH=$PATH:$PWD; ${line}`])
}

it('kubectl passes the options and the exit code, and the advice names the plugin', async () => {
  const sh = await withPlugin()

  const { code, stdout } = await sh('kubectl noderoll check --node a --strict')

  expect(code).toBe(7)
  expect(stdout).toMatch(/default\/debug.*kubectl noderoll (init|drain)/s)
  expect(stdout.match(WITHOUT_KUBECTL)).toBeNull()
})

it('an advised command works as printed', async () => {
  const sh = await withPlugin()

  const [advice = ''] = /kubectl .*/.exec((await sh('kubectl noderoll drain --bad')).stderr) ?? []

  expect(await sh(advice)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^Usage: kubectl noderoll drain/) })
})

it('the usage and the examples of the help name the plugin', async () => {
  const sh = await withPlugin()

  const { stdout } = await sh('kubectl noderoll --help && kubectl noderoll check --help')

  expect(stdout).toMatch(/^Usage: kubectl noderoll \[options\].*\n {2}kubectl noderoll drain w-1/s)
  expect(stdout.split('\n').filter((line) => /^(Usage:| ) noderoll /.test(line))).toEqual([])
})
