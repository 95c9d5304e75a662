import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { parseLibvirtUri, URI_RULE } from '../../core/program/libvirt-uri.ts'
import { inShell } from '../../core/text/shell-word.ts'
import type { ErrorKind } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'

/** Shorter than noderoll's limit, so that the error can name the silent hypervisor. */
const LIMIT_SECONDS = 15
const NOT_INSTALLED = '127'

/** virsh has one exit code for all errors. The first row that fits decides. */
const KINDS: readonly (readonly [RegExp, ErrorKind])[] = [
  [/Cannot allocate memory|unable to map backing store|Not enough space/i, 'noCapacity'],
  [/Permission denied|authentication (failed|unavailable)/, 'failed'],
  [
    /failed to connect to the hypervisor|Disconnected from|End of file while|Cannot (recv|write) data|^$/,
    'unreachable',
  ],
  // The guest may have begun its shutdown before its agent fell silent.
  [/guest agent/i, 'unreachable'],
  // The domain has changed since the driver read it.
  [/cannot acquire state change lock|failed to get domain|domain is (not running|already)/i, 'notNow'],
]

/** Runs virsh in one shell on a hypervisor. So a request needs one login, and this computer needs no virsh. */
export class Hypervisor {
  readonly uri: string
  readonly #onHost: string
  readonly #shell: ChildProcessWithoutNullStreams
  readonly #lost: Promise<DriverError>
  #output = ''

  constructor(uri: string) {
    const parsed = parseLibvirtUri(uri)
    if (parsed === null) throw new DriverError('failed', `a target ${URI_RULE}`)
    this.uri = uri
    this.#onHost = parsed.onHost
    // ssh runs a jump with $SHELL, and a system account has none.
    const options = { env: { ...process.env, SHELL: '/bin/sh' } }
    const shell = parsed.ssh === null ? spawn('/bin/sh') : spawn('ssh', [...sshOptions(), parsed.ssh, 'sh'], options)
    this.#shell = shell
    let said = ''
    shell.stdin.on('error', () => undefined)
    shell.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text
    })
    shell.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text
    })
    this.#lost = new Promise((resolve) => {
      const lose = (kind: ErrorKind, why: string): void => resolve(new DriverError(kind, `${uri} ${why}`))
      // The limit counts from the start of the driver.
      const leftMs = Math.max(0, LIMIT_SECONDS * 1000 - performance.now())
      setTimeout(() => lose('unreachable', `did not answer within ${LIMIT_SECONDS} s`), leftMs).unref()
      shell.on('error', ({ message }) => lose('failed', `needs the OpenSSH client on this computer (${message})`))
      shell.on('close', () => {
        const kind = /Permission denied|Host key verification failed/.test(said) ? 'failed' : 'unreachable'
        const fix =
          parsed.ssh === null ? '' : `. The login must work without a question; to test it, run: ssh ${parsed.ssh} true`
        lose(kind, `is not reachable (${said.trim().split('\n').at(-1)})${fix}`)
      })
    })
  }

  /** The next call throws the error of a failed login. */
  async awaitLogin(): Promise<void> {
    await this.#run(':').catch(() => undefined)
  }

  /** Call it only after the last call has ended. `input` can have secrets: it appears in no file and no command line. */
  async virsh(args: readonly string[], input = ''): Promise<string> {
    const command = `printf %s ${inShell(input)} | LC_ALL=C virsh -q -c ${[this.#onHost, ...args].map(inShell).join(' ')}`
    const [stdout = '', code, stderr = ''] = await this.#run(command)
    if (code === NOT_INSTALLED)
      throw new DriverError('failed', `the host of ${this.uri} has no virsh; install it there`)
    // Other lines can quote the XML. The exit code of a list of commands is only that of the last.
    const errors = stderr.match(/(?<=^error: ).+|(?<= )qemu[\w-]*: (?!warning).+/gm) ?? []
    if (code === '0' && errors.length === 0) return stdout.trim()
    const why = errors.join(': ')
    const kind = KINDS.find(([words]) => words.test(why))?.[1] ?? 'failed'
    throw new DriverError(kind, `virsh ${args[0]?.split(' ')[0]} failed on ${this.uri}: ${why || `exit code ${code}`}`)
  }

  /** Returns null if libvirt refuses the command. Still throws if libvirt does not answer. */
  async virshIfPossible(args: readonly string[]): Promise<string | null> {
    try {
      return await this.virsh(args)
    } catch (error) {
      if (error instanceof DriverError && error.kind === 'failed') return null
      throw error
    }
  }

  /** False also if this user cannot look into the nearest folder that exists. `path` must be absolute. */
  async lacksFile(path: string): Promise<boolean> {
    const findNearest = `at=${inShell(path)}; until [ -e "$at" ] || [ -L "$at" ]; do at=$(dirname "$at"); done`
    const [, code] = await this.#run(`${findNearest}; [ "$at" != ${inShell(path)} ] && [ -x "$at" ]`)
    // A daemon in a container has other folders than this shell.
    return code === '0' && (await this.virshIfPossible(['vol-info', '--vol', path])) === null
  }

  /** Returns stdout, the exit code and stderr. */
  async #run(command: string): Promise<string[]> {
    const mark = randomUUID()
    this.#output = ''
    this.#shell.stdin.write(
      `printf ${mark}; { said=$(${command} 2>&1 >&3); } 3>&1; printf '${mark}%s' $? "$said" end\n`,
    )
    while (!this.#output.endsWith(`${mark}end`)) {
      const event = await Promise.race([once(this.#shell.stdout, 'data'), this.#lost])
      if (event instanceof DriverError) throw event
    }
    return this.#output.split(mark).slice(1)
  }

  close(): void {
    this.#shell.kill()
    for (const stream of this.#shell.stdio) stream?.destroy()
  }
}

function sshOptions(): string[] {
  const { NODEROLL_SSH_KEY_FILE: key, NODEROLL_SSH_KNOWN_HOSTS: knownHosts } = process.env
  return [
    ...[
      'BatchMode=yes',
      'ConnectTimeout=10',
      'RequestTTY=no',
      'RemoteCommand=none',
      'ForwardAgent=no',
      'ClearAllForwardings=yes',
    ],
    ...(key ? [`IdentityFile="${key}"`] : []),
    ...(knownHosts
      ? [
          `UserKnownHostsFile="${knownHosts}"`,
          'GlobalKnownHostsFile=/dev/null',
          'StrictHostKeyChecking=yes',
          'UpdateHostKeys=no',
        ]
      : []),
  ].flatMap((option) => ['-o', option])
}
