import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { pythonPackage } from '../../../scripts/cache.mjs'
import { selfSigned } from '../kubernetes/certificates.ts'

export const PROXMOX_DRIVER = fileURLToPath(new URL('./sample-driver.mjs', import.meta.url))

/** The independent fake of the Proxmox API, with the running VM 101. Its host has 4 CPUs, and 6 of 8 GiB free. */
export class FakeProxmox {
  url = ''
  /** The variables for the driver. */
  env: Record<string, string> = {}
  #folder = ''
  #server!: ChildProcessByStdio<Writable, Readable, null>
  #answers!: AsyncIterator<string>

  async start(): Promise<void> {
    const env = await pythonPackage('fakepve', '0.5.0', console.log)
    this.#folder = await mkdtemp(join(tmpdir(), 'noderoll-proxmox-'))
    for (const [name, pem] of Object.entries(await selfSigned('pve1'))) await writeFile(join(this.#folder, name), pem)
    const args = [fileURLToPath(new URL('serve.py', import.meta.url)), 'cert', 'key']
    this.#server = spawn('python3', args, { env, cwd: this.#folder, stdio: ['pipe', 'pipe', 'inherit'] })
    this.#answers = createInterface({ input: this.#server.stdout })[Symbol.asyncIterator]()
    this.url = (await this.vmAfter('reset()')).url ?? ''
    this.env = {
      PATH: process.env.PATH ?? '',
      NODEROLL_PROGRAM_PVE_TOKEN: 'noderoll@pve!roll=42-secret',
      NODEROLL_PROGRAM_PVE_CA: join(this.#folder, 'cert'),
    }
  }

  /** Runs one line of Python, which can use `pve`, `vm` and `reset()`. Returns the status and the config of the VM. */
  async vmAfter(python = ''): Promise<Record<string, string>> {
    this.#server.stdin.write(`${python}\n`)
    return JSON.parse((await this.#answers.next()).value)
  }

  /** Returns the status and the size of each VM by its name, such as `running 2-4096`. */
  async states(): Promise<Record<string, string>> {
    this.#server.stdin.write('states\n')
    return JSON.parse((await this.#answers.next()).value)
  }

  async stop(): Promise<void> {
    this.#server?.kill()
    await rm(this.#folder, { recursive: true, force: true })
  }
}
