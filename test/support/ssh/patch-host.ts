import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import type { PackageRepository } from '../../../simulation/hosts/packages/package-repository.ts'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { SCRIPT_LOG } from './example-packages.ts'
import { type HostSystem, startHosts } from './start-hosts.ts'
import { type PackageManager, startRepository } from './start-repository.ts'

const RECIPE = new URL('../../../recipes/patch', import.meta.url)

export const PATCHED_SYSTEMS = [
  ['apt', 'this system'],
  ['apt', 'Debian 13'],
  ['dnf', 'this system'],
] as const

/** Runs the programs of the recipe `patch` directly, on a new host for each test. */
export class PatchHost {
  host!: SimulatedHost
  repository!: PackageRepository
  /** What the last program has printed. */
  output = ''
  /** The patterns of `task.exclude`, with spaces. */
  exclude = ''
  #hosts!: SimulatedHosts
  readonly #manager: PackageManager

  constructor(manager: PackageManager, system: HostSystem) {
    this.#manager = manager
    // The first run installs the system.
    beforeAll(async () => {
      this.#hosts = await startHosts([], system)
    }, 900_000)
    afterAll(() => this.#hosts.close())
  }

  async has(...packages: ExamplePackage[]): Promise<this> {
    const host = await this.#hosts.add(`w-${this.#hosts.hosts.length + 1}`)
    onTestFinished(() => host.cutPower())
    this.host = host
    this.exclude = ''
    this.repository = await this.repositoryWith(...packages)
    await this.repository.installOn(
      host,
      packages.map(({ name }) => name),
    )
    await cp(RECIPE, join(host.root, 'srv/patch'), { recursive: true })
    await host.run(`mkdir -m 700 /srv/state; : >${SCRIPT_LOG}`)
    return this
  }

  async repositoryWith(...packages: ExamplePackage[]): Promise<PackageRepository> {
    const repository = await startRepository(this.#hosts, this.#manager)
    onTestFinished(() => repository.close())
    await repository.publish(packages)
    return repository
  }

  /** Returns the last line of the program's output. */
  readonly run = async (program: 'check' | 'prepare' | 'apply', change = 'change-1'): Promise<string | undefined> => {
    const variables = `NODEROLL_EXCLUDE='${this.exclude}' HOME=/root PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive NODEROLL_STATE=/srv/state NODEROLL_CHANGE=${change}`
    this.output = await this.host.run(`cd /srv/patch && env -i ${variables} ./${program} </dev/null`)
    return this.output.split('\n').at(-1)
  }
}
