import { realpathSync } from 'node:fs'
import { extname, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { PROXMOX } from '../../core/program/built-in-drivers.js'
import { LIBVIRT } from '../../core/program/libvirt-uri.js'
import { withoutPassword } from '../../core/program/target-password.js'
import { inShell } from '../../core/text/shell-word.js'
import { type Deadline, DeadlineError, withDeadline } from '../../ports/deadline.js'
import { PortError, type PortErrorKind } from '../../ports/errors.js'
import {
  CONTRACT_VERSION,
  type ErrorKind,
  type ProgramAnswer,
  type ProgramRequest,
  type Verb,
} from '../../ports/program.js'
import { readAnswer } from './answer.js'
import type { ProgramOptions } from './options.js'
import { ProgramFault, runProgram } from './run.js'

/** A takeover of the lock assumes that each request of the old holder ends within 20 s. */
const LIMIT_MS = 18_000

const PASSED_ON =
  /^(PATH|HOME|USER|TMPDIR|XDG_RUNTIME_DIR|(HTTPS?|NO)_PROXY|SSH_AUTH_SOCK|NODEROLL_SSH_(KEY_FILE|KNOWN_HOSTS)|NODEROLL_PROGRAM_\w+)$/i

const KINDS: Readonly<Record<ErrorKind, PortErrorKind>> = {
  noCapacity: 'capacity',
  notNow: 'throttled',
  unreachable: 'unreachable',
  failed: 'refused',
}

export type About = Omit<ProgramRequest, 'version' | 'targets'>

/** Calls the program of a spec. */
export class Driver {
  readonly name: string
  readonly #program: string
  readonly #targets: readonly string[]
  readonly #env: NodeJS.ProcessEnv
  readonly #stderr: 'ignore' | 'inherit'
  #hasAnswered = false

  constructor(
    { program, targets = [] }: ProgramOptions,
    env: NodeJS.ProcessEnv,
    stderr: 'ignore' | 'inherit' = 'ignore',
  ) {
    this.#stderr = stderr
    this.name = `the program ${program}`
    this.#program = program
    this.#targets = [...new Set(targets)]
    this.#env = Object.fromEntries(Object.entries(env).filter(([name]) => PASSED_ON.test(name)))
  }

  /** Calls that belong to one request share its time limit: `beganAt` is the start of the first. */
  async call(verb: Verb, about: About, signal: Deadline, beganAt: number = performance.now()): Promise<ProgramAnswer> {
    const request = requestOf(this.#targets, about)
    const command = [...commandOf(this.#program), verb]
    try {
      const leftMs = Math.max(1, beganAt + LIMIT_MS - performance.now())
      const ended = await withDeadline(leftMs, signal, (within) =>
        runProgram(command, request, this.#env, within, this.#stderr),
      )
      const { error, ...answer } = readAnswer(verb, ended)
      this.#hasAnswered = true
      if (error) throw new PortError(KINDS[error.kind], `${this.name} reports: ${error.message}`)
      return answer
    } catch (error) {
      signal.throwIfAborted()
      const isLate = error instanceof DeadlineError
      if (!isLate && !(error instanceof ProgramFault)) throw error
      const what = isLate ? `did not answer within ${LIMIT_MS / 1000} s` : error.message
      // A broken program fails the first list at once. Later, it may have acted, or a machine may be off: so try again.
      const isBroken = !isLate && !this.#hasAnswered && about.id === undefined
      const advice = this.#stderr === 'inherit' ? '' : `. ${this.#howToDebug(verb, about)}`
      throw new PortError(isBroken ? 'refused' : 'unreachable', `${this.name} ${what}${advice}`)
    }
  }

  /** Prints no command for `stop` and `resize`, because the node may be in service again when a person pastes it. */
  #howToDebug(verb: Verb, about: About): string {
    const request = requestOf(this.#targets.map(withoutPassword), about)
    // The user's shell lacks the Node.js that the archive gives to a driver.
    const bin = process.env.NODEROLL_ARCHIVE_BIN
    const path = bin ? `PATH=${inShell(bin)}:"$PATH" ` : ''
    const command = `echo ${inShell(request)} | ${path}${[...commandOf(this.#program), verb].map(inShell).join(' ')}`
    if (verb === 'describe') return `To see its output, run: ${command}`
    if (verb === 'start') return `To start the machine and see the output, run: ${command}`
    return `Its verb ${verb} got the request ${request}. To see its output, rehearse it on a spare VM (docs/drivers.md#rehearse-it)`
  }
}

function requestOf(targets: readonly string[], about: About): string {
  return JSON.stringify({ version: CONTRACT_VERSION, targets, ...about })
}

function commandOf(program: string): string[] {
  if (program === PROXMOX)
    return [process.execPath, fileURLToPath(new URL('../../../examples/proxmox/driver.mjs', import.meta.url))]
  if (program === LIBVIRT) {
    const extension = extname(import.meta.url)
    const main = fileURLToPath(new URL(`../../drivers/libvirt/main${extension}`, import.meta.url))
    return [process.execPath, ...(extension === '.ts' ? ['--import', 'tsx'] : []), main]
  }
  try {
    // A script finds its other files through its real path. An update can change that, so each call asks again.
    return [realpathSync.native(program)]
  } catch {
    return [resolve(program)]
  }
}
