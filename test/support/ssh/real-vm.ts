import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { appendFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { onTestFinished } from 'vitest'
import { ensureVm, type Vm } from '../../../scripts/programs/vm/vm.mjs'
import { Changes } from '../../../simulation/changes.ts'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import type { HostIds } from '../../../simulation/kubelets/kubelet.ts'
import { freePort } from '../run/ports.ts'
import { waitUntil } from '../wait.ts'

const ADDRESS = '127.0.0.1'
const BOOT_MS = 300_000

/** Debian in QEMU, with GRUB, an old kernel, and a repository that has a new one. Its kubelet is simulated. */
export class RealVm {
  readonly name = 'w-1'
  /** The kernel of each boot, from the serial console. */
  readonly kernels: string[] = []
  readonly booted = new Changes<HostIds>()
  ids: HostIds = { bootId: '', machineId: '', systemUuid: '', address: '' }
  readonly #vm: Vm
  readonly #port: number
  readonly #hosts: SimulatedHosts

  private constructor(vm: Vm, hosts: SimulatedHosts, port: number) {
    this.#port = port
    this.#vm = vm
    this.#hosts = hosts
  }

  /** Starts the VM for one test, with the key and the known hosts of these hosts. The cached disk does not change. */
  static async start(hosts: SimulatedHosts): Promise<RealVm> {
    const files = await ensureVm()
    const vm = new RealVm(files, hosts, await freePort())
    const hostKey = await readFile(join(files.folder, 'host-key.pub'), 'utf8')
    await appendFile(hosts.knownHostsFile, `[${ADDRESS}]:${vm.#port} ${hostKey}`)
    const qemu = vm.#powerOn()
    await waitUntil(() => vm.kernels.length > 0 || qemu.exitCode !== null, { for: 'the VM', timeoutMs: BOOT_MS })
    if (qemu.exitCode !== null) throw new Error(`QEMU ended with exit code ${qemu.exitCode}`)
    const key = await readFile(`${hosts.keyFile}.pub`, 'utf8')
    const authorize = `mkdir -p ~root/.ssh && echo '${key}' | tee ~root/.ssh/authorized_keys`
    await waitUntil(() => vm.run(authorize), { for: 'the SSH server of the VM', timeoutMs: 60_000 })
    return vm
  }

  /** The VM as an entry of `machines.nodes`. */
  get entry(): string {
    return `${this.name}=${ADDRESS}:${this.#port}`
  }

  async run(command: string): Promise<string> {
    const options = [`UserKnownHostsFile=${this.#hosts.knownHostsFile}`, 'BatchMode=yes', 'ConnectTimeout=60']
    const login = ['-F', 'none', '-i', join(this.#vm.folder, 'key'), '-p', `${this.#port}`, `ops@${ADDRESS}`]
    const running = promisify(execFile)('ssh', [...options.map((one) => `-o${one}`), ...login, 'sudo sh -e'])
    // While the VM boots, ssh can end before it reads. Its exit code then says why.
    running.child.stdin?.on('error', () => undefined).end(command)
    return (await running).stdout.trim()
  }

  #powerOn(): ChildProcessWithoutNullStreams {
    const { qemu, env, folder } = this.#vm
    const devices = [
      ['-uuid', randomUUID()],
      ['-drive', 'if=virtio,snapshot=on,format=raw,file=disk.raw'],
      ['-device', 'virtio-net-pci,netdev=lan,romfile='],
      ['-netdev', `user,id=lan,restrict=on,ipv6=off,hostfwd=tcp:${ADDRESS}:${this.#port}-:22`],
    ]
    // The VM also ends if the test is killed.
    const started = spawn('setpriv', ['--pdeathsig', 'KILL', ...qemu, ...devices.flat()], { env, cwd: folder })
    const ended = once(started, 'exit')
    onTestFinished(async () => {
      started.kill('SIGKILL')
      await ended
    })
    started.stderr.pipe(process.stderr)
    createInterface(started.stdout).on('line', (line) => {
      const [, bootId, machineId = '', systemUuid = '', kernel = ''] = /BOOTED (\S+) (\S+) (\S+) (\S+)/.exec(line) ?? []
      if (bootId === undefined) return
      this.kernels.push(kernel)
      this.ids = { bootId, machineId, systemUuid, address: ADDRESS }
      this.booted.emit(this.ids)
    })
    return started
  }
}
