import type { Readable } from 'node:stream'
import { printableLine } from '../../core/text/printable.ts'
import { type Deadline, unlessAborted } from '../../ports/deadline.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import { type Address, mustBePlain } from './address.ts'
import type { SshEnvironment, SshKeys } from './environment.ts'
import { BUSY, UNSUPPORTED } from './host-scripts.ts'
import { LoginPace } from './login-pace.ts'
import { type Hold, OpenConnections } from './open-connections.ts'
import { type Executed, execute } from './openssh/command.ts'
import { Connection } from './openssh/connection.ts'
import { ownSudoPassword } from './sudo/own-password.ts'
import type { SudoPassword } from './sudo/password.ts'

export type { Address }

/** After a failed login, all requests to the host fail immediately for some time. This is its minimum after a refusal. */
const REFUSED_MS = 2_000
/** A firewall counts the logins of all clients together. */
const PACE = new LoginPace()

/** The output of a script follows this line. Text before it comes from the login, for example from `.bashrc`. */
const OUTPUT_BEGINS = '--- noderoll ---'
/** The `secure_path` of sudo on RHEL lacks the folders in which installers put `ctr` and `etcdctl`. */
const PREAMBLE = `set -eu
export PATH="$PATH:/usr/local/sbin:/usr/local/bin:/opt/bin"
echo '${OUTPUT_BEGINS}'; echo '${OUTPUT_BEGINS}' >&2
`

/** The exit codes after a signal, for example because the host shuts down. The script may succeed if it runs again. */
const KILLED = [128, 137, 143]

/** The exit code of sshd while /etc/nologin exists, which is also the case while a host starts or stops. */
const NO_LOGIN = 254

interface Shared {
  readonly connection: Connection
  readonly hold: Hold
  /** The jump hosts that this connection uses, and then its own host, as `ssh -J` takes them. */
  readonly hops: readonly string[]
}

/** Runs scripts on hosts over SSH. Keeps one connection to each host. */
export class SshClient {
  readonly #environment: SshEnvironment
  readonly #connections = new Map<string, Promise<Shared>>()
  readonly #pauses = new Map<string, number>()
  readonly #opened = new OpenConnections()
  readonly #sudo: Pick<SudoPassword, 'execute'>
  #keys: SshKeys

  constructor(environment: SshEnvironment, password: SudoPassword | null = ownSudoPassword()) {
    this.#sudo = password ?? { execute }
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
    const { connection, hold } = await unlessAborted(this.#connection(host), signal)
    const release = hold()
    try {
      const words = ['sh', '-c', PREAMBLE + script, 'noderoll', ...args]
      const ended = await this.#sudo.execute(connection, words, signal, input)
      if (ended === null) throw new PortError('unreachable', `${host.name}: the SSH connection was lost`)
      return outputOf(ended, host.name, connection.login.user, failed)
    } finally {
      release()
    }
  }

  /**
   * Like `run`, for a script that changes nothing. If the script fails, a later attempt may succeed, for example after
   * the host has booted. So the error has the kind `unreachable`.
   */
  read(host: Address, script: string, args: readonly string[], signal: Deadline): Promise<string> {
    return this.run(host, script, args, signal, undefined, 'unreachable')
  }

  /** Returns the words with which a person runs a program there as root. The keys of a worker are no part of them. */
  async commandForPeople(host: Address, signal: Deadline): Promise<string[]> {
    const { connection, hops } = await unlessAborted(this.#connection(host), signal)
    const { user, destination, knownHosts } = connection.login
    return [
      'ssh',
      ...(hops.length > 1 ? ['-J', hops.slice(0, -1).join()] : []),
      ...(host.port === undefined ? [] : ['-p', String(host.port)]),
      ...(host.keyFile === undefined || knownHosts !== null ? [] : ['-i', host.keyFile]),
      // sudo needs a terminal to ask for a password.
      ...(user === 'root' ? [`root@${destination}`] : ['-t', `${user}@${destination}`, 'sudo']),
    ]
  }

  /** Returns the length of the pause after a failed login, or 0 if noderoll may log in now. */
  pauseMs(host: Address): number {
    return this.#pauses.get(keyOf(host)) ?? 0
  }

  #connection(host: Address): Promise<Shared> {
    const keys = this.#environment()
    // The key of a connected host may be revoked now. Running commands keep their old connections.
    if (keys !== this.#keys) this.#connections.clear()
    this.#keys = keys
    const key = keyOf(host)
    const open = this.#connections.get(key)
    if (open !== undefined) return open
    const forget = (): void => {
      if (this.#connections.get(key) === opening) this.#connections.delete(key)
    }
    const opening = this.#connect(host, forget)
    this.#connections.set(key, opening)
    PACE.count(host, performance.now())
    opening.catch((error: unknown) => {
      const pauseMs = PACE.pauseMsAfterFailure(host, performance.now())
      const restMs = isTemporary(error) ? pauseMs : Math.max(pauseMs, REFUSED_MS)
      this.#pauses.set(key, restMs)
      setTimeout(() => {
        this.#pauses.delete(key)
        forget()
      }, restMs).unref()
    })
    return opening
  }

  async #connect(host: Address, forget: () => void): Promise<Shared> {
    if (host.jump === undefined) return this.#open(host, undefined, forget)
    // A direct connection must not hide a mistake in the inventory.
    for (let hop: Address | undefined = host.jump; hop; hop = hop.jump) mustBePlain(hop)
    return this.#connection(host.jump).then(
      (jump) => this.#open(host, jump, forget),
      (error: unknown) => this.#openWithoutJump(host, error, forget),
    )
  }

  /** Without the jump host, the address can lead to another machine. Only a worker's check of host keys rules that out. */
  async #openWithoutJump(host: Address, ofJump: unknown, forget: () => void): Promise<Shared> {
    if (!host.isJumpOptional || !(ofJump instanceof PortError)) throw ofJump
    const why = `could not use the jump host of the inventory: ${ofJump.message}`
    const fix = 'If noderoll needs no jump host, set machines.jump: none'
    if (this.#keys.knownHosts === null)
      throw new PortError(ofJump.kind, `${why}. ${fix}`, { notAllowed: ofJump.notAllowed })
    return this.#open(host, undefined, forget).catch((direct: unknown) => {
      if (!(direct instanceof PortError)) throw direct
      // One of the two ways may work later, for example after the reboot of the host.
      const cause = isTemporary(direct) ? direct : ofJump
      throw new PortError(cause.kind, `${why}. Without it: ${direct.message}. ${fix}`, { notAllowed: cause.notAllowed })
    })
  }

  async #open(host: Address, jump: Shared | undefined, forget: () => void): Promise<Shared> {
    const releaseJump = jump?.hold()
    try {
      const logIn = (): Promise<Connection> => Connection.open(host, this.#keys, jump?.connection ?? null)
      // A person's key can need a touch for each login. A worker runs for months, and must not stay logged in.
      const shared = await this.#opened.add(logIn, forget, this.#keys.knownHosts === null)
      void shared.connection.ended.then(releaseJump)
      const { user, destination } = shared.connection.login
      const hop = `${user}@${destination.includes(':') ? `[${destination}]` : destination}${host.port ? `:${host.port}` : ''}`
      return { ...shared, hops: [...(jump?.hops ?? []), hop] }
    } catch (error) {
      releaseJump?.()
      throw error
    }
  }
}

function keyOf({ name, address, port, user, jump }: Address): string {
  return JSON.stringify([name, address, port, user, jump && keyOf(jump)])
}

function outputOf(ended: Executed, name: string, user: string, failed: 'refused' | 'unreachable'): string {
  const { code, output, errors } = ended
  if (!output.includes(OUTPUT_BEGINS)) throw notBegun(ended, name, user)
  const afterLogin = (text: string): string => text.split(`${OUTPUT_BEGINS}\n`).at(-1) ?? ''
  if (code === 0) return afterLogin(output)
  const why = printableLine(afterLogin(errors).trim()) || `a command failed with exit code ${code}`
  if (code === UNSUPPORTED) throw new PortError('refused', `${name}: ${why}`)
  throw new PortError(code === BUSY || KILLED.includes(code) ? 'unreachable' : failed, `${name}: ${why}`)
}

/** The login ended before the script began. For example, a cloud image prints the name of the right user, and exits. */
function notBegun({ code, output, errors }: Executed, name: string, user: string): PortError {
  const said = printableLine(`${output.slice(-300)} ${errors}`.trim()) || `exit code ${code}`
  if (code === NO_LOGIN || KILLED.includes(code))
    return new PortError('unreachable', `${name} ended the login of user ${user}: ${said}`)
  if (/\bsudo/.test(errors)) {
    const allow = `allow user ${user} to run sudo without a password or a terminal`
    return new PortError('refused', `${name}: ${said}; for a password, add --ask-become-pass, or ${allow}`)
  }
  const fix = `set machines.user or ansible_user to another user, or check the shell of user ${user}`
  return new PortError('refused', `${name} accepted the login, but ran no command (${said}); ${fix}`)
}
