import type { Duplex, Readable } from 'node:stream'
import ssh2, { type Client, type ClientChannel } from 'ssh2'
import { printableLine } from '../../core/printable.js'
import { type Deadline, unlessAborted } from '../../ports/deadline.js'
import { PortError } from '../../ports/errors.js'
import type { SshEnvironment, SshKeys } from './environment.js'
import { BUSY, UNSUPPORTED } from './host-scripts.js'
import { pinnedKeys } from './known-hosts.js'
import { quoted } from './shell.js'

export interface Address {
  readonly name: string
  readonly address: string
  readonly port: number
  readonly user: string
  /** The server through which noderoll connects to this host. */
  readonly jump?: Address
}

const CONNECT_MS = 10_000
/** After 15 s without a response, the connection counts as lost. */
const KEEPALIVE = { keepaliveInterval: 5_000, keepaliveCountMax: 3 }
const IDLE_MS = 30_000
/**
 * Minimum time between a failed connection and the next attempt. Until then, all requests to the host fail immediately.
 */
const REST_MS = 2_000
/**
 * Maximum characters of a command's output. Of the error output, noderoll keeps the last characters, because they
 * usually contain the reason.
 */
const MOST_OUTPUT = 8 * 1024 * 1024
const MOST_ERRORS = 300

/** The output of a script follows this line. Text before it comes from the login, for example from `.bashrc`. */
const OUTPUT_BEGINS = '--- noderoll ---'
/** The `secure_path` of sudo on RHEL lacks the folders in which installers put `ctr` and `etcdctl`. */
const PREAMBLE = `set -eu
export PATH="$PATH:/usr/local/sbin:/usr/local/bin:/opt/bin"
echo '${OUTPUT_BEGINS}'; echo '${OUTPUT_BEGINS}' >&2
`

/** The exit codes after a signal, for example because the host shuts down. The script may succeed if it runs again. */
const KILLED = [128, 137, 143]

interface Connection {
  readonly client: Client
  /** Ends the connection. The next command opens a new one. */
  close(): void
  running: number
  idle: NodeJS.Timeout | undefined
}

/** Runs scripts on hosts over SSH. Keeps one connection to each host. */
export class SshClient {
  readonly #environment: SshEnvironment
  readonly #connections = new Map<string, Promise<Connection>>()
  #keys: SshKeys

  constructor(environment: SshEnvironment) {
    this.#environment = environment
    this.#keys = environment()
  }

  /**
   * Runs a POSIX shell script as root, and returns its output. If the script fails, throws a `PortError` with the kind
   * from the argument `failed`. If the outcome is unknown, the kind is `unreachable`.
   */
  async run(
    host: Address,
    script: string,
    args: readonly string[],
    signal: Deadline,
    input?: Readable | string,
    failed: 'refused' | 'unreachable' = 'refused',
  ): Promise<string> {
    const connection = await unlessAborted(this.#connection(host), signal)
    clearTimeout(connection.idle)
    connection.running++
    try {
      const sudo = host.user === 'root' ? '' : 'sudo -n '
      const command = `${sudo}sh -c ${[PREAMBLE + script, 'noderoll', ...args].map(quoted).join(' ')}`
      const ended = await execute(connection.client, command, signal, input)
      if (ended === null) throw new PortError('unreachable', `${host.name}: the SSH connection was lost`)
      return outputOf(ended, host, failed)
    } finally {
      connection.running--
      if (connection.running === 0) connection.idle = setTimeout(connection.close, IDLE_MS).unref()
    }
  }

  /**
   * Like `run`, for a script that changes nothing. If the script fails, a later attempt may succeed, for example after
   * the host has booted. So the error has the kind `unreachable`.
   */
  read(host: Address, script: string, args: readonly string[], signal: Deadline): Promise<string> {
    return this.run(host, script, args, signal, undefined, 'unreachable')
  }

  #connection(host: Address): Promise<Connection> {
    const keys = this.#environment()
    // The key of a connected host may be revoked now. Running commands keep their old connections.
    if (keys !== this.#keys) this.#connections.clear()
    this.#keys = keys
    const key = `${host.user}@${host.address}:${host.port}`
    const open = this.#connections.get(key)
    if (open !== undefined) return open
    const forget = () => {
      if (this.#connections.get(key) === opening) this.#connections.delete(key)
    }
    const opening = this.#connect(host, forget)
    this.#connections.set(key, opening)
    opening.catch(() => setTimeout(forget, REST_MS).unref())
    return opening
  }

  async #connect(host: Address, forget: () => void): Promise<Connection> {
    const { knownHosts, privateKey, agent } = this.#keys
    const { name, address, port, user } = host
    const where = `${name} (${address}:${port})`
    const keys = pinnedKeys(knownHosts.hosts, [name, address], port)
    if (keys === null) {
      const fix = `check its host key, then add the key to ${knownHosts.path} on each noderoll worker`
      throw new PortError('refused', `${where} is not in the file of known hosts; ${fix}`, { notAllowed: true })
    }
    const client = new ssh2.Client()
    let refused: string | null = null
    const sock = host.jump && (await this.#through(host.jump, address, port))
    try {
      await new Promise<void>((resolve, reject) => {
        client.on('error', reject)
        client.on('ready', () => {
          client.on('close', forget)
          resolve()
        })
        client.on('close', () => reject(new Error('the server closed the connection')))
        client.connect({
          ...(sock === undefined ? { host: address, port } : { sock }),
          username: user,
          ...(privateKey === null ? {} : { privateKey }),
          ...(agent === null ? {} : { agent }),
          readyTimeout: CONNECT_MS,
          ...KEEPALIVE,
          algorithms: { serverHostKey: keys.algorithms as never },
          hostVerifier: (key: Buffer) => {
            refused = keys.whyRefused(key)
            return refused === null
          },
        })
        client.setNoDelay(true)
      })
      const close = () => {
        forget()
        client.end()
      }
      return { client, close, running: 0, idle: undefined }
    } catch (error) {
      ;(sock ?? client).destroy()
      if (refused !== null) throw new PortError('refused', `${where}: ${refused}`, { notAllowed: true })
      throw connectError(where, user, error)
    }
  }

  async #through(jump: Address, address: string, port: number): Promise<Duplex> {
    const connection = await this.#connection(jump)
    // Keep the connection to the jump host open as long as the worker runs, because connections to other hosts use it.
    connection.running++
    const forwarded = new Promise<Duplex>((resolve, reject) => {
      setTimeout(() => reject(new Error('time limit')), CONNECT_MS).unref()
      connection.client.forwardOut('127.0.0.1', 0, address, port, (error, stream) =>
        error === undefined ? resolve(stream) : reject(error),
      )
    })
    return forwarded.catch((error: unknown) => {
      const why = error instanceof Error ? printableLine(error.message) : 'unknown error'
      throw new PortError('unreachable', `${jump.name} could not connect to ${address}:${port}: ${why}`)
    })
  }
}

function outputOf(
  { code, output, errors }: Executed,
  { name, user }: Address,
  failed: 'refused' | 'unreachable',
): string {
  const afterLogin = (text: string): string => text.split(`${OUTPUT_BEGINS}\n`).at(-1) ?? ''
  const hasBegun = output.includes(OUTPUT_BEGINS)
  if (code === 0 && hasBegun) return afterLogin(output)
  const why = printableLine(afterLogin(errors).trim()) || `a command failed with exit code ${code}`
  if (!hasBegun && /\bsudo/.test(errors))
    throw new PortError('refused', `${name}: ${why}; allow user ${user} to run sudo without a password or a terminal`)
  if (code === 0)
    throw new PortError('refused', `${name} accepted the login, but ran no command; check the shell of user ${user}`)
  if (code === UNSUPPORTED) throw new PortError('refused', `${name}: ${why}`)
  throw new PortError(code === BUSY || KILLED.includes(code) ? 'unreachable' : failed, `${name}: ${why}`)
}

function connectError(where: string, user: string, error: unknown): PortError {
  const { level, message, code } = error as Error & { level?: string; code?: string }
  if (level === 'client-authentication') {
    const fix = 'check NODEROLL_SSH_KEY_FILE or the SSH agent of the worker, and authorized_keys on the host'
    return new PortError('refused', `${where} does not accept the SSH key for user ${user}; ${fix}`, {
      notAllowed: true,
    })
  }
  if (/privateKey/.test(message))
    return new PortError(
      'refused',
      'could not read the key in NODEROLL_SSH_KEY_FILE; use a key in the OpenSSH format without a passphrase, or an SSH agent',
    )
  const isKeyProblem = /no matching host key/i.test(message)
  const why = printableLine(message || String(code)).slice(0, 200)
  return new PortError(isKeyProblem ? 'refused' : 'unreachable', `could not connect to ${where}: ${why}`)
}

interface Executed {
  readonly code: number
  readonly output: string
  readonly errors: string
}

/** Runs a command. Returns null if the connection is lost before the command ends. */
function execute(
  client: Client,
  command: string,
  signal: Deadline,
  input?: Readable | string,
): Promise<Executed | null> {
  let stop: () => void = () => undefined
  const executed = new Promise<Executed | null>((resolve, reject) => {
    const lost = () => resolve(null)
    client.once('close', lost)
    const onChannel = (error: Error | undefined, channel: ClientChannel) => {
      if (error !== undefined) return lost()
      let output = ''
      let errors = ''
      channel.setEncoding('utf8').on('data', (text: string) => {
        output += text
        if (output.length > MOST_OUTPUT) channel.close()
      })
      channel.stderr.setEncoding('utf8').on('data', (text: string) => {
        errors = (errors + text).slice(-MOST_ERRORS)
      })
      channel.on('error', lost)
      channel.on('close', (code?: number | null) => {
        client.off('close', lost)
        if (code === undefined) return lost()
        // A command that was killed by a signal has no exit code.
        resolve({ code: code ?? 128, output, errors })
      })
      stop = () => channel.close()
      if (input === undefined || typeof input === 'string') channel.end(input)
      else input.on('error', reject).pipe(channel)
    }
    try {
      client.exec(command, onChannel)
    } catch {
      // `exec` throws an error if the connection has just been closed.
      lost()
    }
  })
  return unlessAborted(executed, signal).catch((error: unknown) => {
    stop()
    throw error
  })
}
