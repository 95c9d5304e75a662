import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomBytes, randomInt } from 'node:crypto'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { appendFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { networkInterfaces, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Changes } from '../changes.ts'
import type { HostIds } from '../kubelets/kubelet.ts'

const SCRIPT = join(dirname(fileURLToPath(import.meta.url)), 'host.sh')
const BOOT_MS = 60_000
const SHUTDOWN_MS = 150_000
const NAMESPACES = ['--mount', '--pid', '--uts', '--ipc', '--cgroup', '--net']

const run = promisify(execFile)

/** A host with a real systemd and a real SSH server, in its own Linux namespaces. */
export class SimulatedHost {
  readonly name: string
  readonly address: string
  /** The root folder of the host, as this machine sees it. */
  readonly root: string
  readonly #hosts: SimulatedHosts
  #process: ChildProcess | null = null
  #isShuttingDown = false
  #rebooting: Promise<void> | null = null
  /** How often the host has started. */
  boots = 0
  /** What a kubelet would read in the last boot. */
  ids: HostIds = { bootId: '', machineId: '', systemUuid: '', address: '' }
  readonly booted = new Changes<HostIds>()

  constructor(hosts: SimulatedHosts, name: string, address: string) {
    this.#hosts = hosts
    this.name = name
    this.address = address
    this.root = join(hosts.folder, name, 'root')
  }

  get isOn(): boolean {
    return this.#process !== null
  }

  /** Starts the host, and waits until its SSH server accepts connections. */
  async boot(): Promise<void> {
    const { environmentOfScript: env } = this.#hosts
    const started = spawn(SCRIPT, ['boot', this.name], { env, stdio: ['ignore', 'ignore', 'pipe'], detached: true })
    let errors = ''
    started.stderr.on('data', (text: Buffer) => {
      errors += text
    })
    this.#process = started
    // The host lacks CAP_SYS_BOOT, so systemd ends a reboot with exit code 0 (shutdown.c). Boot it as a firmware would.
    started.once('exit', (code) => {
      if (code === 0 && this.#process === started && !this.#isShuttingDown) this.#rebooting = this.boot()
    })
    this.boots++
    const deadline = performance.now() + BOOT_MS
    while (!(await accepts(this.address))) {
      if (started.exitCode !== null || performance.now() > deadline)
        throw new Error(`host ${this.name} did not start: ${errors.trim()}`)
      await pause(20)
    }
    const files = '/proc/sys/kernel/random/boot_id /etc/machine-id /sys/class/dmi/id/product_uuid'
    const [bootId = '', machineId = '', systemUuid = ''] = (await this.run(`cat ${files} || :`)).split('\n')
    this.ids = { bootId, machineId, systemUuid, address: this.address }
    this.booted.emit(this.ids)
  }

  /** Turns the power off. The services get no time to stop. */
  async cutPower(): Promise<void> {
    await this.#rebooting
    const running = this.#process
    this.#process = null
    if (running === null || running.exitCode !== null || running.signalCode !== null) return
    const systemd = await childOf(running)
    const exited = once(running, 'exit')
    running.kill('SIGKILL')
    await exited
    // The host's systemd ends shortly after its parent process. Wait until systemd no longer exists.
    while (existsSync(`/proc/${systemd}`)) await pause(5)
  }

  /** Stops all services, then turns the power off. */
  async shutDown(): Promise<void> {
    if (this.#process === null) return
    this.#isShuttingDown = true
    const exited = once(this.#process, 'exit', { signal: AbortSignal.timeout(SHUTDOWN_MS) })
    // systemd starts poweroff.target on this signal. See systemd(1).
    await Promise.all([exited, run('kill', ['-s', 'RTMIN+4', await childOf(this.#process)])])
    this.#isShuttingDown = false
    this.#process = null
  }

  /** Sets the memory size that a kubelet finds at its next start. This does not limit the host. */
  async setMemory(sizeMiB: number): Promise<void> {
    const file = join(this.#hosts.folder, this.name, 'meminfo')
    await writeFile(file, (await readFile(file, 'utf8')).replace(/^MemTotal:.*/, `MemTotal: ${sizeMiB * 1024} kB`))
  }

  /** Writes a file on the host, and creates its folder. */
  async write(path: string, content: string | Buffer, mode = 0o644): Promise<void> {
    const file = join(this.root, path)
    await mkdir(dirname(file), { recursive: true })
    // An existing file can be a link to a file of this machine.
    await rm(file, { force: true })
    await writeFile(file, content, { mode })
  }

  /** Runs a shell command on the host, and returns its output. */
  async run(command: string): Promise<string> {
    if (this.#process === null) throw new Error(`host ${this.name} is off`)
    const target = ['--target', await childOf(this.#process)]
    const options = { maxBuffer: 2 ** 26, env: { ...process.env, HOME: '/root' } }
    const { stdout } = await run('nsenter', [...target, ...NAMESPACES, 'sh', '-c', command], options)
    return stdout.trim()
  }

  /** Restarts the host with an empty /boot of this size. */
  async addBootPartition(sizeMiB: number): Promise<void> {
    await this.cutPower()
    await this.#hosts.script('boot-partition', this.name, `${sizeMiB}`)
    await this.boot()
  }

  /** Restarts the host with another host key. The file of known hosts keeps the old key. */
  async changeHostKey(): Promise<void> {
    await this.cutPower()
    await this.#hosts.script('keys', this.name, this.address)
    await this.boot()
  }
}

export interface HostOptions {
  /** If true, the hosts can run a real kubelet. This needs a machine with cgroup v1. */
  readonly kubelets?: boolean
  /** The root folder of another system. Default: that of this machine. */
  readonly system?: string
}

/** Hosts in one network. Also provides the SSH key and the file of known hosts for connections to these hosts. */
export class SimulatedHosts {
  readonly folder: string
  readonly bridge = `nr${randomBytes(3).toString('hex')}`
  readonly hosts: SimulatedHost[] = []
  readonly #network = unusedNetwork()
  readonly #packages: string | null
  readonly #options: HostOptions

  private constructor(folder: string, packages: string | null, options: HostOptions) {
    this.#options = options
    this.folder = folder
    this.#packages = packages
  }

  /** `packages` is a folder with programs that the hosts need, but this machine does not have. */
  static async start(
    names: readonly string[],
    packages: string | null,
    options: HostOptions = {},
  ): Promise<SimulatedHosts> {
    requireRoot()
    const hosts = new SimulatedHosts(await mkdtemp(join(tmpdir(), 'noderoll-hosts-')), packages, options)
    try {
      await hosts.script('network', hosts.ownAddress)
      await writeFile(hosts.knownHostsFile, '')
      await Promise.all(names.map((name) => hosts.add(name)))
    } catch (error) {
      await hosts.close()
      throw error
    }
    return hosts
  }

  /** The address of this machine in the network of the hosts. */
  get ownAddress(): string {
    return `${this.#network}.254`
  }

  get keyFile(): string {
    return join(this.folder, 'key')
  }

  get knownHostsFile(): string {
    return join(this.folder, 'known_hosts')
  }

  /** The environment variables for a worker that may connect to these hosts. */
  get environment(): Readonly<Record<string, string>> {
    return { NODEROLL_SSH_KNOWN_HOSTS: this.knownHostsFile, NODEROLL_SSH_KEY_FILE: this.keyFile }
  }

  host(name: string): SimulatedHost {
    const host = this.hosts.find((one) => one.name === name)
    if (host === undefined) throw new Error(`there is no host ${name}`)
    return host
  }

  async add(name: string): Promise<SimulatedHost> {
    const host = new SimulatedHost(this, name, `${this.#network}.${this.hosts.length + 1}`)
    this.hosts.push(host)
    await appendFile(this.knownHostsFile, await this.script('create', name, host.address))
    await host.boot()
    return host
  }

  async close(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.cutPower()))
    await this.script('clean')
    await rm(this.folder, { recursive: true, force: true })
  }

  async script(...args: string[]): Promise<string> {
    const { stdout } = await run(SCRIPT, args, { env: this.environmentOfScript })
    return stdout
  }

  get environmentOfScript(): NodeJS.ProcessEnv {
    return {
      ...process.env,
      FOLDER: this.folder,
      BRIDGE: this.bridge,
      PACKAGES: this.#packages ?? '',
      SYSTEM: this.#options.system ?? '/',
      KUBELETS: this.#options.kubelets ? 'yes' : '',
    }
  }
}

export function requireRoot(): void {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new Error('the simulated hosts are Linux namespaces, which need root; run this command with sudo on Linux')
}

/** Returns the first three numbers of a network that no other set of hosts uses. */
function unusedNetwork(): string {
  const used = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses)
  for (;;) {
    const network = `10.${randomInt(100, 200)}.${randomInt(256)}`
    if (!used.some(({ address }) => address.startsWith(`${network}.`))) return network
  }
}

/** Returns the process id of the host's systemd, as this machine sees it. */
async function childOf({ pid }: ChildProcess): Promise<string> {
  const { stdout } = await run('pgrep', ['-P', String(pid)])
  return stdout.trim()
}

async function accepts(address: string): Promise<boolean> {
  const socket = connect({ host: address, port: 22, timeout: 200 })
  socket.on('timeout', () => socket.destroy(new Error('no response')))
  try {
    await once(socket, 'data')
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
