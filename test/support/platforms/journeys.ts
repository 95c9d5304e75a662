// What a user does with a built-in driver, through the command `noderoll`.
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { createWorkloads } from '../../../simulation/workloads.ts'
import { outputOf, type UnpackedArchive } from '../archive/unpacked-archive.ts'
import { isReadyPod } from '../kubernetes/bed.ts'
import { CommandBed } from '../rollout/command.ts'
import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { commandsFor } from '../rollout/run-commands.ts'
import { waitUntil } from '../wait.ts'
import { expectInService, startNodesOn } from './nodes-on-platform.ts'
import type { TestPlatform } from './platform.ts'

/** 13 replicas, and a DaemonSet on three nodes. */
const PODS = 16

/** Leads three nodes with applications from plain `init` through a resize to an undo. Returns what the user has seen. */
export async function resizeAndUndo(platform: TestPlatform, bed: RolloutBed): Promise<string> {
  const { kube } = bed
  const readyPods = async () => (await kube.api.list('/api/v1/namespaces/shop/pods')).filter(isReadyPod).length
  await createWorkloads({ kubernetes: kube.accessOf('admin') })
  await waitUntil(async () => (await readyPods()) === PODS, { for: 'the applications' })
  const commands = await commandsFor({}, { ...platform.env, KUBECONFIG: await kube.kubeconfigFile('admin') })
  await rm(join(commands.folder, 'rollout.yaml'))
  let mostOff = 0
  bed.cluster.cloud.machineChanges.subscribe(() => {
    mostOff = Math.max(mostOff, bed.cluster.machines.filter(({ power }) => power !== 'running').length)
  })
  let seen = ''
  const noderoll = async (line: string): Promise<void> => {
    const ended = await commands.run(line.split(' '))
    seen += `$ noderoll ${line}\n${outputOf(ended)}${ended.stderr}`
  }

  await noderoll('init')
  seen += await askForLargeSize(platform, commands)
  await noderoll('run --yes --require-all')
  await expectInService(platform, bed, platform.large)
  expect(await readyPods()).toBe(PODS)

  await noderoll('undo --yes')
  await expectInService(platform, bed, platform.small)
  expect(await readyPods()).toBe(PODS)
  expect(mostOff).toBe(1)
  expect(seen + JSON.stringify(await bed.record())).not.toContain(platform.secret)
  expect(await filesWith(platform.secret, commands)).toEqual([])
  return seen
}

/** Rehearses the driver on a new VM, and returns the output. */
export async function rehearse(platform: TestPlatform, ...options: string[]): Promise<string> {
  const { program, target, env, small, large } = platform
  const { id } = await platform.addVm('spare')
  const commands = await CommandBed.open(env)
  onTestFinished(() => commands.close())

  const args = ['rehearse', program, '--target', target, '--id', id, '--offering', large.name, '--yes', ...options]
  const output = outputOf(await commands.run(args))

  expect(output).toContain(`running (${large.name}`)
  expect(output).toContain('The driver has passed')
  expect(await platform.states()).toEqual({ spare: `running ${small.name}` })
  return output
}

export async function resizeFromArchive(
  platform: TestPlatform,
  bed: RolloutBed,
  archive: UnpackedArchive,
): Promise<void> {
  await startNodesOn(platform, bed, { workers: 1 })
  const commands = await archive.computer({ ...platform.env, KUBECONFIG: await bed.kube.kubeconfigFile() })

  outputOf(await commands.runProgram('noderoll', ['init']))
  await askForLargeSize(platform, commands)
  outputOf(await commands.runProgram('noderoll', ['run', '--yes']))

  await expectInService(platform, bed, platform.large)
}

/** Changes only the size in the spec, and returns the new spec. */
async function askForLargeSize({ small, large }: TestPlatform, commands: CommandBed): Promise<string> {
  const written = await readFile(join(commands.folder, 'rollout.yaml'), 'utf8')
  const edited = written.replace(`offering: ${small.name}`, `offering: ${large.name}`)
  expect(edited).not.toBe(written)
  await commands.file('rollout.yaml', edited)
  return edited
}

/** Searches the user's home folder, which has the spec, the logs and Temporal's database. */
async function filesWith(text: string, { folder }: CommandBed): Promise<string[]> {
  const found: string[] = []
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile() && (await readFile(path)).includes(text)) found.push(path)
  }
  return found
}
