import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { Readable } from 'node:stream'
import { type Deadline, unlessAborted } from '../../../ports/deadline.ts'
import { quoted } from '../shell.ts'
import type { Connection } from './connection.ts'

/**
 * Maximum characters of a command's output. Of the error output, noderoll keeps the last characters, because they
 * usually contain the reason.
 */
const MOST_OUTPUT = 8 * 1024 * 1024
const MOST_ERRORS = 300

/** The exit code of `ssh` for its own errors. A command that ends with this code reports 1 instead. */
const LOST = 255

export interface Executed {
  readonly code: number
  readonly output: string
  readonly errors: string
}

/** How a user other than root runs a command. */
interface Sudo {
  /** The shell words before the command. */
  readonly prefix: string
  /** Uses the streams first, and calls `sendInput` when the command may get its input. */
  follow?(ssh: ChildProcessWithoutNullStreams, sendInput: () => void): void
}

/** Runs a program as root. Returns null if the connection is lost before the program ends. */
export async function execute(
  connection: Connection,
  words: readonly string[],
  signal: Deadline,
  input: Readable | string = '',
  sudo: Sudo = { prefix: 'sudo -n' },
): Promise<Executed | null> {
  signal.throwIfAborted()
  // The braces keep the shell from running a command that has arrived only in part.
  const command = `{ set -- ${words.map(quoted).join(' ')}
[ "$(id -u)" = 0 ] || set -- ${sudo.prefix} "$@"
"$@"; code=$?; exit $((code == ${LOST} ? 1 : code)); }`
  // The command precedes the input. So the login shell, which may be tcsh or fish, reads only this simple line, and
  // other users of the worker's machine see no arguments in its list of processes.
  const line = `sh -c 'eval "$(dd bs=${Buffer.byteLength(command)} count=1 iflag=fullblock status=none)"'`
  const ssh = spawn('ssh', ['-T', ...connection.sharing, line], { env: connection.variables, detached: true })
  const executed = new Promise<Executed | null>((resolve, reject) => {
    let output = ''
    let errors = ''
    ssh.on('error', () => resolve(null))
    ssh.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text
      if (output.length > MOST_OUTPUT) resolve({ code: 1, output, errors: 'a command printed more than 8 MiB' })
    })
    ssh.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors = (errors + text).slice(-MOST_ERRORS)
    })
    ssh.on('close', (code) => resolve(code === null || code === LOST ? null : { code, output, errors }))
    // A command may end without reading its input.
    ssh.stdin.on('error', () => undefined).write(command)
    if (typeof input !== 'string') input.on('error', reject)
    const sendInput = (): void => void (typeof input === 'string' ? ssh.stdin.end(input) : input.pipe(ssh.stdin))
    if (sudo.follow === undefined) sendInput()
    else sudo.follow(ssh, sendInput)
  })
  try {
    return await unlessAborted(executed, signal)
  } finally {
    ssh.kill()
    for (const stream of [ssh.stdin, ssh.stdout, ssh.stderr, input]) if (typeof stream !== 'string') stream.destroy()
  }
}
