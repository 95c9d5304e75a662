import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Screen, type Size } from '../../cli/screen.ts'
import { compileCache, compiled } from '../run/compiled.ts'
import { waitUntil } from '../wait.ts'

export interface Ended {
  readonly code: number | null
  readonly stdout: string
  /** Without the lines about slow steps. `CommandProcess.stderr` has all lines. */
  readonly stderr: string
}

/** A command reports a step that takes long to start or to end. On a busy computer, that can be any step. */
const SLOW_STEP =
  /^noderoll: waiting for the .*: (the step \w+ is still running|checking the .*|asking each host .*|no worker (processes the|takes the next) step\b.*(\n {2}noderoll worker)?)\n/gm

/** Runs commands in an empty folder and with only the given environment variables, as on a new machine. */
export class CommandBed {
  readonly folder: string
  readonly #main: string
  readonly #env: Readonly<Record<string, string>>
  readonly #running = new Set<CommandProcess>()
  readonly #screens: Screen[] = []

  private constructor(folder: string, main: string, env: Readonly<Record<string, string>>) {
    this.folder = folder
    this.#main = main
    this.#env = env
  }

  static async open(env: Readonly<Record<string, string>> = {}, main?: string): Promise<CommandBed> {
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-cli-'))
    return new CommandBed(folder, main ?? (await compiled('src/cli/main.ts')), { ...(await compileCache()), ...env })
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running].map((one) => one.kill()))
    await Promise.all(this.#screens.map((one) => one.close()))
    await rm(this.folder, { recursive: true, force: true })
  }

  /** Writes a new file to the folder and returns its path. */
  async file(name: string, content: string | object): Promise<string> {
    const path = join(this.folder, name)
    await writeFile(path, typeof content === 'string' ? content : JSON.stringify(content))
    return path
  }

  start(args: readonly string[], env: Readonly<Record<string, string>> = {}): CommandProcess {
    return this.#spawn(process.execPath, [this.#main, ...args], env)
  }

  /** Runs `noderoll …` and waits until it exits. */
  async run(args: readonly string[], env: Readonly<Record<string, string>> = {}, stdin = ''): Promise<Ended> {
    const command = this.start(args, env)
    command.write(stdin)
    return command.ended
  }

  /** Runs `noderoll …` in a terminal. */
  screen(args: readonly string[], env: Readonly<Record<string, string>> = {}, size?: Size): Screen {
    const screen = new Screen(process.execPath, [this.#main, ...args], {
      folder: this.folder,
      env: this.#environment(env),
      ...(size === undefined ? {} : { size }),
    })
    this.#screens.push(screen)
    return screen
  }

  /** Runs `noderoll … > file` in a terminal. */
  screenInto(file: string, args: readonly string[]): Screen {
    const screen = new Screen('/bin/sh', ['-c', 'exec "$@" > "$0"', file, process.execPath, this.#main, ...args], {
      folder: this.folder,
      env: this.#environment({}),
    })
    this.#screens.push(screen)
    return screen
  }

  /**
   * Runs a program in the same folder and with the same environment variables as the `noderoll` commands. Waits until
   * the program exits.
   */
  async runProgram(program: string, args: readonly string[]): Promise<Ended> {
    const command = this.#spawn(program, args, {})
    command.write('')
    return command.ended
  }

  startProgram(program: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): CommandProcess {
    return this.#spawn(program, args, env)
  }

  #spawn(program: string, args: readonly string[], env: Readonly<Record<string, string>>): CommandProcess {
    const child = spawn(program, args, { cwd: this.folder, env: this.#environment(env) })
    const command = new CommandProcess(child)
    this.#running.add(command)
    void command.ended.then(() => this.#running.delete(command))
    return command
  }

  #environment(env: Readonly<Record<string, string>>): Record<string, string> {
    const { PATH = '' } = process.env
    return { PATH, HOME: this.folder, USER: 'tester', ...this.#env, ...env }
  }
}

export class CommandProcess {
  readonly ended: Promise<Ended>
  stdout = ''
  stderr = ''
  readonly #child: ChildProcess

  constructor(child: ChildProcess) {
    this.#child = child
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.stdout += text
    })
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.stderr += text
    })
    this.ended = once(child, 'close').then(([code]) => ({
      code: code as number | null,
      stdout: this.stdout,
      stderr: this.stderr.replace(SLOW_STEP, ''),
    }))
  }

  get pid(): number {
    return this.#child.pid ?? 0
  }

  write(text: string): void {
    // Ignore write errors, because a command may exit before it has read all its input.
    this.#child.stdin?.on('error', () => undefined).end(text)
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name)
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.ended
  }

  /** Waits until the command has printed this text. */
  async said(what: string | RegExp, stream: 'stdout' | 'stderr' = 'stdout'): Promise<void> {
    const found = () => (typeof what === 'string' ? this[stream].includes(what) : what.test(this[stream]))
    await waitUntil(() => found(), { for: `${what} on ${stream}; so far: ${this[stream]}` })
  }
}
