import { chmod, mkdir, mkdtemp, realpath, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { onPath, run } from '../../../scripts/cache.mjs'
import { ROOT } from '../../../scripts/install.mjs'
import { CommandBed, type Ended } from '../rollout/command.ts'
import { stopLocalServer } from '../rollout/local-commands.ts'
import { freePort } from '../run/ports.ts'
import { withDefaultPortAt } from '../temporal/default-port.ts'

/** The archive of this checkout, in a path with a space. The PATH has only links to its command. */
export class UnpackedArchive {
  file = ''
  root = ''
  path = ''
  #folder = ''

  /** `programs` of this computer also get a link on the PATH. */
  async install(...programs: string[]): Promise<void> {
    this.#folder = await realpath(await mkdtemp(join(tmpdir(), 'noderoll-archive-')))
    await chmod(this.#folder, 0o755)
    this.file = process.env.NODEROLL_TEST_ARCHIVE || (await this.#build())
    this.root = join(this.#folder, 'my programs')
    this.path = join(this.#folder, 'links')
    await Promise.all([mkdir(this.root), mkdir(this.path)])
    await run('tar', ['-xzf', this.file, '--strip-components=1', '-C', this.root])
    for (const name of ['noderoll', 'kubectl-noderoll']) await symlink('../my programs/noderoll', join(this.path, name))
    for (const name of programs) await symlink(onPath([name]) ?? name, join(this.path, name))
  }

  async #build(): Promise<string> {
    const output = await run('npm', ['run', 'archive', '--', '--out', this.#folder], { cwd: ROOT })
    return output.split('\n').at(-1) ?? ''
  }

  /** A home folder without state, where each download of Temporal fails. */
  async computer(env: Readonly<Record<string, string>> = {}): Promise<CommandBed> {
    const closed = await freePort()
    const offline = { ...withDefaultPortAt(closed), NODEROLL_TEMPORAL_RELEASES: `http://127.0.0.1:${closed}` }
    const commands = await CommandBed.open({ ...offline, PATH: this.path, ...env })
    onTestFinished(() => stopLocalServer(commands.folder).finally(() => commands.close()))
    return commands
  }

  /** Runs this spec on a new computer, and expects it to succeed. */
  async roll(spec: object, env: Readonly<Record<string, string>> = {}): Promise<CommandBed> {
    const commands = await this.computer(env)
    await commands.file('rollout.yaml', spec)
    outputOf(await commands.runProgram('noderoll', ['run', '--yes']))
    return commands
  }

  remove(): Promise<void> {
    return rm(this.#folder, { recursive: true, force: true })
  }
}

export function outputOf({ code, stdout, stderr }: Ended): string {
  expect(code, stdout + stderr).toBe(0)
  return stdout
}
