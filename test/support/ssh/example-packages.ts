import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import { waitUntil } from '../wait.ts'

/** Each run of a package's last script adds a line such as `openssl=2` to this file, when the script ends. */
export const SCRIPT_LOG = '/srv/scripts'

/** A package with one program. */
export function aPackage(name: string, version: number, more: Partial<ExamplePackage> = {}): ExamplePackage {
  return {
    name,
    version: `${version}`,
    ...more,
    files: { [`/opt/${name}/version`]: `${version}`, ...more.files },
    after: `${more.after ?? ''}\necho ${name}=${version} >>${SCRIPT_LOG}`,
  }
}

/** A package script that stops an installation at a known moment, on the hosts that a test chooses. */
export class Barrier {
  readonly #closed: string
  readonly #reached: string

  constructor(name: string) {
    this.#closed = `/srv/${name}.closed`
    this.#reached = `/srv/${name}.reached`
  }

  get script(): string {
    return `touch ${this.#reached}; while [ -e ${this.#closed} ]; do sleep 0.1; done`
  }

  async close(host: SimulatedHost): Promise<void> {
    await host.run(`rm -f ${this.#reached}; touch ${this.#closed}`)
  }

  async open(host: SimulatedHost): Promise<void> {
    await host.run(`rm ${this.#closed}`)
  }

  async reached(host: SimulatedHost): Promise<void> {
    const file = join(host.root, this.#reached)
    await waitUntil(() => existsSync(file), { for: `the installation on ${host.name}`, timeoutMs: 180_000 })
  }
}
