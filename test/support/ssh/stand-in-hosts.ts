import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { Changes } from '../../../simulation/changes.ts'
import type { KubeletHost } from '../../../simulation/kubelets/kubelets.ts'
import { PortError } from '../../../src/ports/errors.ts'
import { sshEnvironment } from '../../../src/providers/ssh/environment.ts'
import { READ, VERSIONS } from '../../../src/providers/ssh/host-scripts.ts'
import { Connection } from '../../../src/providers/ssh/openssh/connection.ts'
import { REBOOT, REBOOT_SIGNAL } from '../../../src/providers/ssh/reboot-scripts.ts'
import { SERVICES_AND_MOUNTS } from '../../../src/providers/ssh/services-and-mounts.ts'
import { SshClient } from '../../../src/providers/ssh/ssh-client.ts'
import { SudoPassword } from '../../../src/providers/ssh/sudo/password.ts'
import { CHECK, EFFECT, INSTALL, START, STATE } from '../../../src/providers/ssh/tasks/scripts.ts'

const SCRIPTS = { READ, VERSIONS, REBOOT, REBOOT_SIGNAL, CHECK, INSTALL, START, STATE, EFFECT, SERVICES_AND_MOUNTS }
type Script = keyof typeof SCRIPTS

const NO_KEYS = { NODEROLL_SSH_KNOWN_HOSTS: '/dev/null', NODEROLL_SSH_KEY_FILE: '/dev/null' }

let created = 0

/** A worker host with pending updates that need a reboot. Its programs and reboots end at once, so nothing polls. */
export class StandInHost implements KubeletHost {
  readonly name: string
  readonly booted = new Changes<KubeletHost['ids']>()
  readonly commands: Script[] = []
  ids: KubeletHost['ids']
  /** Its kubelet keeps reporting. */
  isSilent = false
  logins = 0
  patches = 0
  reboots = 0
  #wantsReboot = false
  #hasFiles = false
  readonly #runs = new Set<string | undefined>()

  constructor(number: number) {
    this.name = `w-${number}`
    // The client remembers the logins to each address, also those of an earlier test.
    const address = `198.18.${++created >> 8}.${created & 255}`
    this.ids = { bootId: randomUUID(), machineId: randomUUID().replaceAll('-', ''), systemUuid: randomUUID(), address }
  }

  answer(script: Script, args: readonly string[]): string {
    this.commands.push(script)
    const { bootId, machineId, systemUuid } = this.ids
    switch (script) {
      case 'READ': {
        const kubelet = `Id=kubelet.service\nLoadState=loaded\nActiveState=active\nSubState=running\nInvocationID=${bootId}`
        return `id bootId ${bootId}\nid osId ${machineId}\nid systemUuid ${systemUuid}\n\n${kubelet}\n\n`
      }
      case 'SERVICES_AND_MOUNTS':
        return `Boot=${bootId}\nmounted / ext4 /dev/vda1\n\nId=kubelet.service\nSubState=running\n`
      case 'VERSIONS':
        return 'Kubernetes v1.34.0\n'
      case 'REBOOT_SIGNAL':
        return this.#wantsReboot ? 'yes\n' : 'no\n'
      case 'REBOOT':
        if (args[0] === bootId) this.#reboot()
        return ''
      case 'EFFECT':
        return ''
      case 'INSTALL':
        this.#hasFiles = true
        return ''
      case 'CHECK':
        return this.#hasFiles ? `exit 0\nsaid ${this.patches > 0 ? 'current' : 'outdated: 1 update'}\n` : 'missing\n'
      case 'START':
        if (args[4] === 'apply' && !this.#runs.has(args[2])) {
          this.patches++
          this.#wantsReboot = true
        }
        this.#runs.add(args[2])
        return ''
      case 'STATE':
        return this.#runs.has(args[2]) ? `ended 0 ${bootId}\n` : 'notStarted\n'
    }
  }

  #reboot(): void {
    this.reboots++
    this.#wantsReboot = false
    this.ids = { ...this.ids, bootId: randomUUID() }
    this.booted.emit(this.ids)
  }
}

/**
 * Replaces OpenSSH and the hosts in this process, for counts with more hosts than fit on one computer. The SSH client
 * and its rules for connections stay real.
 */
export class StandInHosts {
  readonly hosts: readonly StandInHost[]
  /** If it returns true, the connection breaks instead of running the command. */
  breaksAt: (script: Script, host: StandInHost) => boolean = () => false
  readonly #open = new Map<Connection, { readonly host: StandInHost; usedAt: number }>()
  readonly #appliedAt = new Map<StandInHost, number>()
  readonly #real = { open: Connection.open, run: SshClient.prototype.run, variables: { ...process.env } }

  constructor(count: number) {
    this.hosts = Array.from({ length: count }, (_, index) => new StandInHost(index + 1))
    Object.assign(process.env, NO_KEYS)
    const commands = new SudoPassword('')
    commands.execute = (connection, words) => this.#execute(connection, words)
    const client = new SshClient(sshEnvironment(process.env), commands)
    SshClient.prototype.run = this.#real.run.bind(client)
    Connection.open = ({ name }) => this.#logIn(this.host(name))
  }

  /** The field `machines` of a spec. */
  get machines(): { provider: string; nodes: string[] } {
    return { provider: 'ssh', nodes: this.hosts.map(({ name, ids }) => `${name}=${ids.address}`) }
  }

  host(name: string): StandInHost {
    const found = this.hosts.find((host) => host.name === name)
    if (found === undefined) throw new Error(`there is no host ${name}`)
    return found
  }

  close(): void {
    for (const connection of this.#open.keys()) connection.close()
    Connection.open = this.#real.open
    SshClient.prototype.run = this.#real.run
    for (const name of Object.keys(NO_KEYS)) delete process.env[name]
    Object.assign(process.env, this.#real.variables)
  }

  async #logIn(host: StandInHost): Promise<Connection> {
    host.logins++
    await sleep(1)
    if (host.isSilent) throw new PortError('unreachable', `could not connect to ${host.name}: Connection timed out`)
    let end = (): void => undefined
    const ended = new Promise<void>((resolve) => {
      end = resolve
    })
    const close = (): void => {
      this.#open.delete(connection)
      end()
    }
    const connection = { login: { user: 'root', destination: host.ids.address }, ended, close } as Connection
    this.#open.set(connection, { host, usedAt: performance.now() })
    return connection
  }

  async #execute(
    connection: Connection,
    [, , text = '', , ...args]: readonly string[],
  ): ReturnType<SudoPassword['execute']> {
    const script = (Object.keys(SCRIPTS) as Script[]).find((name) => text.endsWith(SCRIPTS[name]))
    if (script === undefined) throw new PortError('refused', 'a stand-in host cannot run this script')
    const open = this.#open.get(connection)
    if (open === undefined || open.host.isSilent || this.breaksAt(script, open.host)) {
      connection.close()
      return null
    }
    open.usedAt = performance.now()
    const output = open.host.answer(script, args)
    if (script === 'REBOOT') connection.close()
    if (script === 'START' && args[4] === 'apply') this.#appliedAt.set(open.host, open.usedAt)
    if (script === 'CHECK') this.#expireSince(this.#appliedAt.get(open.host) ?? 0)
    await sleep(1)
    return { code: 0, output: `--- noderoll ---\n${output}`, errors: '' }
  }

  /** A real update takes longer than a connection may be idle. */
  #expireSince(appliedAt: number): void {
    for (const [connection, { usedAt }] of this.#open) if (usedAt < appliedAt) connection.close()
  }
}
