import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { PortError } from '../../../ports/errors.ts'
import { type Address, mustBePlain } from '../address.ts'
import type { SshKeys } from '../environment.ts'
import { type Login, loginFor } from './login.ts'
import { faultIn, loginError } from './login-errors.ts'
import { asArguments, type Options } from './program.ts'

/** Includes the time in which a user confirms the use of a key. */
const LOGIN_MS = 60_000
const MOST_LOG = 16 * 1024

/** These options override the user's configuration. */
const MASTER: Options = {
  BatchMode: 'yes',
  ControlMaster: 'yes',
  ControlPersist: 'no',
  ClearAllForwardings: 'yes',
  ForwardAgent: 'no',
  ForwardX11: 'no',
  RemoteCommand: 'none',
  LogLevel: 'INFO',
  // After 15 s without a response, the connection counts as lost. A host that has rebooted rejects the next probe.
  ServerAliveInterval: 3,
  ServerAliveCountMax: 4,
  PermitLocalCommand: 'yes',
}

/**
 * Runs `ssh` until the input ends, which also happens if noderoll is killed. Then it ends its own process group, which
 * includes proxy commands, and deletes the folder. A line of input ends the group, but keeps the folder.
 */
const GUARD = `
folder=$1; shift
{ trap : TERM; ssh "$@"; echo "ended $folder"; } </dev/null 2>&1 &
read -r keep
trap '' TERM; kill 0; wait
[ -n "$keep" ] || rm -rf "$folder"
`

/** One `ssh` process that is logged in to a host. Commands share it through its control socket. */
export class Connection {
  readonly login: Login
  readonly variables: NodeJS.ProcessEnv
  /** Resolves when `ssh` has ended. */
  readonly ended: Promise<void>
  readonly #folder: string
  readonly #guard: ChildProcessByStdio<Writable, Readable, null>
  readonly #isLoggedIn: Promise<boolean>
  readonly #listeners = new Set<(text: string) => void>()
  #log = ''

  private constructor(login: Login, options: Options, folder: string, variables: NodeJS.ProcessEnv) {
    this.login = login
    this.variables = variables
    this.#folder = folder
    const own = asArguments({ ...MASTER, ...options, ControlPath: this.#socket, LocalCommand: `echo ready ${folder}` })
    const args = ['-c', GUARD, 'noderoll-ssh', folder, '-N', ...own, ...login.args, '--', login.destination]
    // In its own session, `ssh` cannot ask at the terminal, and Ctrl-C does not end it during a step.
    this.#guard = spawn('/bin/sh', args, { env: variables, detached: true, stdio: ['pipe', 'pipe', 'ignore'] })
    this.#guard.stdin.on('error', () => undefined)
    this.#guard.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#log = (this.#log + text).slice(-MOST_LOG)
      for (const listener of this.#listeners) listener(text)
    })
    const gone = new Promise<void>((resolve) => this.#guard.on('error', () => resolve()).on('exit', () => resolve()))
    this.ended = Promise.race([this.#printed('ended'), gone])
    this.#isLoggedIn = Promise.race([this.#printed('ready').then(() => true), this.ended.then(() => false)])
  }

  /** Logs in, directly or through the connection to the jump host. */
  static async open(host: Address, keys: SshKeys, jump: Connection | null): Promise<Connection> {
    mustBePlain(host)
    const folder = await privateFolder()
    try {
      const login = await loginFor(host, keys, folder)
      const logIn = (): Promise<Connection> => Connection.#logIn(login, folder, keys.variables, jump)
      return await (login.hasProxy ? inTurn(logIn) : logIn())
    } catch (error) {
      await rm(folder, { recursive: true, force: true })
      throw error
    }
  }

  static async #logIn(
    login: Login,
    folder: string,
    variables: NodeJS.ProcessEnv,
    jump: Connection | null,
  ): Promise<Connection> {
    const [hostKeys, identities] = [[...login.hostKeys], [...login.identities]]
    const ProxyCommand = jump === null ? undefined : `ssh -W '[%h]:%p' ${jump.sharing.join(' ')}`
    for (;;) {
      const attempt = new Connection(login, { ...hostKeys[0], ...identities[0], ProxyCommand }, folder, variables)
      const log = await attempt.#whyNotLoggedIn(jump)
      if (log === null) return attempt
      const fault = faultIn(log)
      const alternatives = fault === 'unknownHostKey' ? hostKeys : fault === 'denied' ? identities : []
      alternatives.shift()
      if (alternatives.length === 0) throw loginError(log, login)
    }
  }

  /** The arguments for an `ssh` that uses this connection. If the connection has ended, it opens no other one. */
  get sharing(): string[] {
    const options = { ControlPath: this.#socket, ProxyCommand: 'false', IdentityFile: 'none', BatchMode: 'yes' }
    return ['-F', '/dev/null', ...asArguments(options), 'noderoll.invalid']
  }

  close(): void {
    this.#guard.stdin.end()
  }

  get #socket(): string {
    return join(this.#folder, 's')
  }

  async #whyNotLoggedIn(jump: Connection | null): Promise<string | null> {
    // Only the connection to the jump host learns why that host forwards nothing.
    let ofJump = ''
    const listener = (text: string): void => {
      ofJump += text
    }
    if (jump !== null) jump.#listeners.add(listener)
    const stop = (): void => void this.#guard.stdin.write('keep\n')
    const timer = setTimeout(() => {
      this.#log += `\nthe login did not end within ${LOGIN_MS / 1000} s\n`
      stop()
    }, LOGIN_MS)
    const isLoggedIn = await this.#isLoggedIn
    clearTimeout(timer)
    if (jump !== null) jump.#listeners.delete(listener)
    if (!isLoggedIn) {
      stop()
      return this.#log.replace(`ended ${this.#folder}`, '') + ofJump
    }
    void this.ended.then(() => this.close())
    await Promise.all(['key', 'known_hosts'].map((name) => rm(join(this.#folder, name), { force: true })))
    // An idle connection must not keep noderoll running.
    for (const handle of [this.#guard, this.#guard.stdin as Socket, this.#guard.stdout as Socket]) handle.unref()
    return null
  }

  /** The line contains the random name of the folder, so that the banner of a server cannot imitate it. */
  #printed(word: string): Promise<void> {
    return new Promise((resolve) => {
      this.#listeners.add(() => this.#log.includes(`${word} ${this.#folder}\n`) && resolve())
    })
  }
}

/** The path of a socket has at most 104 bytes, and becomes part of commands. In a pod, only /dev/shm may be writable. */
async function privateFolder(): Promise<string> {
  for (const parent of [tmpdir(), '/tmp', '/dev/shm'].filter((path) => /^\/[\w./-]{0,60}$/.test(path))) {
    const folder = await mkdtemp(join(parent, 'noderoll-ssh-')).catch(() => null)
    if (folder !== null) return folder
  }
  throw new PortError('refused', 'could not create a folder for SSH connections; set TMPDIR to a short, writable path')
}

/** By default, a jump host drops connections while ten logins are unfinished (`MaxStartups`). */
const turns: Promise<unknown>[] = Array.from({ length: 8 }, () => Promise.resolve())

function inTurn<T>(act: () => Promise<T>): Promise<T> {
  const result = Promise.resolve(turns.shift()).then(act)
  turns.push(result.catch(() => undefined))
  return result
}
