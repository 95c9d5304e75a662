import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect } from 'vitest'
import { outputOf } from '../archive/unpacked-archive.ts'
import type { TestPlatform } from '../platforms/platform.ts'
import { isCordoned } from '../rollout/batch-nodes.ts'
import type { CommandBed } from '../rollout/command.ts'
import { marksOf, type RolloutBed } from '../rollout/rollout-bed.ts'
import { commandsFor } from '../rollout/run-commands.ts'

/** A cluster as an installer leaves it, with the variables of its user. */
export interface Installed {
  readonly bed: RolloutBed
  readonly platform: TestPlatform
  readonly env: Readonly<Record<string, string>>
}

export interface FirstUser extends Installed {
  readonly commands: CommandBed
  readonly spec: string
  readonly warnings: string
}

export async function runInit(installed: Installed): Promise<FirstUser> {
  const commands = await commandsFor({}, { ...installed.platform.env, ...installed.env })
  const file = join(commands.folder, 'rollout.yaml')
  await rm(file)
  const ended = await commands.run(['init'])
  outputOf(ended)
  return { ...installed, commands, spec: await readFile(file, 'utf8'), warnings: ended.stderr }
}

/** Follows the comment in the spec that says how to roll the control nodes too. */
export function withControlNodes(spec: string): string {
  return spec.replace(/^ *# (control|etcd):\n( *# {3}.*\n)+/gm, (lines) => lines.replace(/^( *)# /gm, '$1'))
}

/** Replaces one size in the spec, runs it, and undoes it. Each time, exactly the `wanted` nodes must restart. */
export async function expectResizeAndUndo(user: FirstUser, from: string, to: string, wanted: string[]): Promise<void> {
  const before = await user.platform.states()
  await user.commands.file('rollout.yaml', user.spec.replaceAll(from, to))

  expect(await restartedBy(user, 'run')).toEqual(wanted)
  const resized = Object.fromEntries(wanted.map((name) => [name, `running ${to}`]))
  expect(await user.platform.states()).toEqual({ ...before, ...resized })

  expect(await restartedBy(user, 'undo')).toEqual(wanted)
  expect(await user.platform.states()).toEqual(before)
}

async function restartedBy({ bed, commands }: FirstUser, command: string): Promise<string[]> {
  const boots = (await bed.nodes()).map(({ status }) => status.nodeInfo.bootID)
  expect(outputOf(await commands.run([command, '--yes']))).toContain('the cluster is healthy')
  const nodes = await bed.nodes()
  expect(nodes.filter((node) => isCordoned(node) || marksOf(node).length > 0)).toEqual([])
  return nodes.filter(({ status }) => !boots.includes(status.nodeInfo.bootID)).map(({ metadata }) => metadata.name)
}
