import { once } from 'node:events'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { SimulatedHost, SimulatedHosts } from '../simulated-hosts.ts'
import type { ExamplePackage, PackageFormat } from './package-format.ts'
import { createSigningKey, type SigningKey } from './signing-key.ts'

/** A package repository that this machine serves over HTTP, in the network of the hosts. It also answers as a proxy. */
export class PackageRepository {
  /** While this is true, each request gets the status 404. */
  isDown = false
  /** True for a repository like those of RHEL and Kubernetes. */
  keepsOldVersions = false
  /** The name in the next index of apt. */
  label = 'example'
  /** The date in the next index, if that is not the present. */
  date: Date | undefined
  /** The last published version of each package. */
  readonly versions = new Map<string, string>()
  #key: SigningKey | null = null
  readonly #format: PackageFormat
  readonly #folder: string
  readonly #files: string
  readonly #server = createServer(async (request, response) => {
    const path = join('/', decodeURIComponent(request.url ?? '').replace(/^http:\/\/[^/]*/, ''))
    const content = this.isDown ? null : await readFile(join(this.#files, path)).catch(() => null)
    response.writeHead(content === null ? 404 : 200, { 'content-length': content?.length ?? 0 }).end(content)
  })

  private constructor(format: PackageFormat, folder: string, files: string) {
    this.#format = format
    this.#folder = folder
    this.#files = files
  }

  /** Its files are deleted with the hosts. */
  static async start(hosts: SimulatedHosts, format: PackageFormat): Promise<PackageRepository> {
    const repository = new PackageRepository(format, hosts.folder, await mkdtemp(join(hosts.folder, 'repository-')))
    await once(repository.#server.listen(0, hosts.ownAddress), 'listening')
    return repository
  }

  get url(): string {
    const { address, port } = this.#server.address() as AddressInfo
    return `http://${address}:${port}/`
  }

  /** Adds packages. Each replaces its earlier version, as in the updates of Ubuntu, Debian and Fedora. */
  async publish(packages: readonly ExamplePackage[]): Promise<void> {
    for (const one of packages) {
      const old = this.versions.get(one.name)
      if (old !== undefined && !this.keepsOldVersions)
        for (const file of this.#format.filesOf(one.name, old)) await rm(join(this.#files, file), { force: true })
      await this.#format.build(one, await mkdtemp(join(this.#folder, 'build-')), this.#files)
    }
    await this.#format.index(this.#files, this.label, this.date)
    await this.#key?.sign(this.#files)
    for (const { name, version } of packages) this.versions.set(name, version)
  }

  /** Signs this repository from now on. The host gets it with a copy of the key. `installOn` uses the id `example`. */
  async addSignedTo(host: SimulatedHost, id: string, copy: 'valid' | 'expired'): Promise<void> {
    this.#key ??= await createSigningKey(this.#folder)
    await this.#key.sign(this.#files)
    await host.write(`/etc/keys/${id}.asc`, this.#key[copy])
    await this.#format.addSigned(host, id, this.url, `/etc/keys/${id}.asc`)
  }

  /** Makes this the only repository of a host, and these its only packages, in their newest versions. */
  async installOn(host: SimulatedHost, names: readonly string[]): Promise<void> {
    await this.#format.setUp(host, this.url, names)
    await host.run('rm -f /run/reboot-required')
  }

  /** Returns the packages of a host, such as `kubelet=1 openssl=2`. */
  async installedOn(host: SimulatedHost): Promise<string> {
    return (await host.run(this.#format.list)).split('\n').sort().join(' ')
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections()
    await once(this.#server.close(), 'close')
  }
}
