import { randomUUID } from 'node:crypto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { onPath, run } from '../../../scripts/cache.mjs'
import { ensureLibvirt } from '../../../scripts/programs/libvirt/libvirt.mjs'
import { ProcessGroup } from '../run/processes.ts'
import { waitUntil } from '../wait.ts'

const SCRIPT = fileURLToPath(new URL('hypervisor.sh', import.meta.url))

export const LOCAL = 'qemu:///system'
export const OVER_SSH = 'qemu+ssh://ops@kvm.invalid/system'

/** A real libvirt daemon with the storage pool `disks`. Needs root. */
export class TestHypervisor {
  readonly #processes = new ProcessGroup('libvirt')
  readonly folder = this.#processes.folder
  #enter: string[] = []

  async start(): Promise<void> {
    const ready = async (): Promise<void> => {
      const pid = await waitUntil(async () => (await this.read('pid')).trim() || null, { for: 'the namespaces' })
      this.#enter = ['-t', pid, '-m', '-p', '-u', '-i', 'env', 'PATH=/usr/sbin:/usr/bin']
      await waitUntil(() => this.virsh('list'), { for: 'libvirt' })
    }
    await this.#processes.start({ name: 'libvirt', program: SCRIPT, args: [this.folder, await ensureLibvirt()], ready })
    await this.virsh('pool-create-as', 'disks', 'dir', '--target', join(this.folder, 'disks'))
    for (const key of ['key', 'host-key'])
      await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(this.folder, key)])
    await this.file('known_hosts', `kvm.invalid ${await this.read('host-key.pub')}`)
    const settings = [`HostKey ${this.folder}/host-key`, `AuthorizedKeysFile ${this.folder}/key.pub`, 'StrictModes no']
    await this.file('sshd_config', [...settings, 'KexAlgorithms curve25519-sha256'].join('\n'))
  }

  /** With these variables, `LOCAL` is this hypervisor, and `OVER_SSH` is `remote`. No call reaches any other. */
  async environment(remote: TestHypervisor = this): Promise<Record<string, string>> {
    const bin = randomUUID()
    await mkdir(join(this.folder, bin))
    const sshd = `nsenter ${remote.#enter.join(' ')} /usr/sbin/sshd -i -f ${remote.folder}/sshd_config`
    const commands = {
      virsh: `nsenter ${this.#enter.join(' ')} virsh`,
      jq: `nsenter ${this.#enter.join(' ')} jq`,
      ssh: `${onPath(['ssh'])} -F none -o 'ProxyCommand=${sshd}'`,
    }
    for (const [name, command] of Object.entries(commands))
      await this.file(`${bin}/${name}`, `#!/bin/sh\nexec ${command} "$@"\n`)
    return {
      PATH: `${this.folder}/${bin}:${process.env.PATH}`,
      NODEROLL_SSH_KEY_FILE: join(remote.folder, 'key'),
      NODEROLL_SSH_KNOWN_HOSTS: join(remote.folder, 'known_hosts'),
    }
  }

  run(...command: string[]): Promise<string> {
    return run('nsenter', [...this.#enter, ...command])
  }

  virsh(...args: string[]): Promise<string> {
    return this.run('virsh', '-q', '-c', LOCAL, ...args)
  }

  async define(xml: string): Promise<void> {
    await this.virsh('define', await this.file(randomUUID(), xml))
  }

  async removeDomains(): Promise<void> {
    const uuids = (await this.virsh('list', '--all', '--uuid')).match(/\S+/g) ?? []
    const commands = uuids.map((uuid) => `destroy ${uuid}; undefine ${uuid} --managed-save --snapshots-metadata;`)
    await this.virsh(`${commands.join('')} list`)
  }

  async signalDaemon(signal: 'STOP' | 'CONT'): Promise<void> {
    await this.run('sh', '-c', `kill -${signal} "$(cat /run/libvirtd.pid)"`)
  }

  async setReachable(isReachable: boolean): Promise<void> {
    const [from, to] = isReachable ? ['hidden', 'libvirt-sock'] : ['libvirt-sock', 'hidden']
    await this.run('sh', '-c', `cd /run/libvirt && { [ -e ${to} ] || mv ${from} ${to}; }`)
  }

  async file(name: string, content: string | Buffer): Promise<string> {
    await writeFile(join(this.folder, name), content, { mode: 0o700 })
    return join(this.folder, name)
  }

  read(name: string): Promise<string> {
    return readFile(join(this.folder, name), 'utf8')
  }

  stop(): Promise<void> {
    return this.#processes.stop()
  }
}
