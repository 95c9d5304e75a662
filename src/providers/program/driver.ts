import { realpathSync } from 'node:fs'
import { extname, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { LIBVIRT } from '../../core/program/libvirt-uri.js'
import { inShell } from '../../core/text/shell-word.js'
import { type Deadline, DeadlineError, withDeadline } from '../../ports/deadline.js'
import { PortError, type PortErrorKind } from '../../ports/errors.js'
import {
  CONTRACT_VERSION,
  type DescribedMachine,
  type ErrorKind,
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

/** Calls the program of a spec. */
export class Driver {
  readonly name: string
  readonly #command: readonly string[]
  readonly #targets: readonly string[]
  readonly #env: NodeJS.ProcessEnv
  #hasAnswered = false

  constructor({ program, targets = [] }: ProgramOptions, env: NodeJS.ProcessEnv) {
    this.name = `the program ${program}`
    this.#command = commandOf(program)
    this.#targets = [...new Set(targets)]
    this.#env = Object.fromEntries(Object.entries(env).filter(([name]) => PASSED_ON.test(name)))
  }

  /** Calls that belong to one request share its time limit: `beganAt` is the start of the first. */
  async call(
    verb: Verb,
    about: Pick<ProgramRequest, 'id' | 'change'>,
    signal: Deadline,
    beganAt: number = performance.now(),
  ): Promise<readonly DescribedMachine[]> {
    const request = JSON.stringify({ version: CONTRACT_VERSION, targets: this.#targets, ...about })
    const command = [...this.#command, verb]
    try {
      const leftMs = Math.max(1, beganAt + LIMIT_MS - performance.now())
      const ended = await withDeadline(leftMs, signal, (within) => runProgram(command, request, this.#env, within))
      const { machines, error } = readAnswer(verb, ended)
      this.#hasAnswered = true
      if (error) throw new PortError(KINDS[error.kind], `${this.name} reports: ${error.message}`)
      return machines ?? []
    } catch (error) {
      signal.throwIfAborted()
      const isLate = error instanceof DeadlineError
      if (!isLate && !(error instanceof ProgramFault)) throw error
      const what = isLate ? `did not answer within ${LIMIT_MS / 1000} s` : error.message
      // A broken program fails the first list at once. Later, it may have acted, or a machine may be off: so try again.
      const isBroken = !isLate && !this.#hasAnswered && about.id === undefined
      const advice =
        verb === 'describe'
          ? `To see its output, run: echo ${inShell(request)} | ${command.map(inShell).join(' ')}`
          : `Check its verb ${verb}, which got the request ${request}`
      throw new PortError(isBroken ? 'refused' : 'unreachable', `${this.name} ${what}. ${advice}`)
    }
  }
}

function commandOf(program: string): string[] {
  if (program === LIBVIRT) {
    const extension = extname(import.meta.url)
    const main = fileURLToPath(new URL(`../../drivers/libvirt/main${extension}`, import.meta.url))
    return [process.execPath, ...(extension === '.ts' ? ['--import', 'tsx'] : []), main]
  }
  try {
    // The access file has allowed this file. A link could point to another one later.
    return [realpathSync.native(program)]
  } catch {
    return [resolve(program)]
  }
}
