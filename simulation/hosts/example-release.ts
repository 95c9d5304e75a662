import { appendFile, copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { stringify } from 'yaml'
import type { SimulatedHost } from './simulated-hosts.ts'

/** Short times, so that the tests are fast. */
const HEALTH = { delay: 0.1, interval: 0.1, timeout: 3, period: 0.3 }
/** A service that no test has altered starts in the end, also on a busy computer. */
const PATIENT = { ...HEALTH, timeout: 60 }

export interface ExampleService {
  /** This text is added to the program file, so that each version has a different file. */
  readonly version: string
  readonly drain?: boolean
  readonly health?: Readonly<Record<string, string | number | boolean>>
  /** Command line in the systemd unit. Default: the program runs until systemd stops it. */
  readonly command?: string
  readonly unit?: string
  /** Adds this number of bytes to the program. */
  readonly extraBytes?: number
}

export type ExampleServices = Readonly<Record<string, ExampleService>>

/** A release for tests. Its folder contains `services.yaml` and small programs that replace the real services. */
export class ExampleRelease {
  readonly folder: string

  private constructor(folder: string) {
    this.folder = folder
  }

  static async create(): Promise<ExampleRelease> {
    return new ExampleRelease(await mkdtemp(join(tmpdir(), 'noderoll-release-')))
  }

  async write(path: string, text: string): Promise<void> {
    await mkdir(dirname(join(this.folder, path)), { recursive: true })
    await writeFile(join(this.folder, path), text)
  }

  /** Replaces the release. `roles` contains the services of `etcd`, `masters` and `nodes`. */
  async install(roles: Readonly<Partial<Record<'etcd' | 'masters' | 'nodes', ExampleServices>>>): Promise<void> {
    const written = await Promise.all(
      Object.entries(roles).map(async ([role, services]) => {
        const entries = Object.entries(services).map(async ([name, service]) => [name, await this.#add(name, service)])
        return [role, Object.fromEntries(await Promise.all(entries))]
      }),
    )
    await this.write('services.yaml', stringify(Object.fromEntries(written)))
  }

  /** Starts the services of a release on a host, as if another tool had installed them. */
  async startOn(host: SimulatedHost, services: readonly string[]): Promise<void> {
    for (const name of services) {
      await copyFile(join(this.folder, name), join(host.root, 'usr/local/bin', name))
      await copyFile(join(this.folder, `${name}.service`), join(host.root, 'etc/systemd/system', `${name}.service`))
    }
    const programs = services.map((name) => `/usr/local/bin/${name}`).join(' ')
    await host.run(`chmod 755 ${programs}; systemctl daemon-reload; systemctl start ${services.join(' ')}`)
  }

  async remove(): Promise<void> {
    await rm(this.folder, { recursive: true, force: true })
  }

  async #add(
    name: string,
    { version, command, unit = '', drain, health = {}, extraBytes = 0 }: ExampleService,
  ): Promise<object> {
    const program = `/usr/local/bin/${name}`
    await copyFile('/bin/sleep', join(this.folder, name))
    await appendFile(join(this.folder, name), `${'x'.repeat(extraBytes)}version ${version}`)
    const lines = [
      '[Service]',
      `ExecStart=${command ?? `${program} infinity`}`,
      'Restart=on-failure',
      'RestartSec=1',
      unit,
    ]
    await this.write(`${name}.service`, `${lines.join('\n')}\n`)
    const isAltered = command !== undefined || unit !== '' || Object.keys(health).length > 0
    return {
      files: [
        { from: name, to: program, mode: '0755' },
        { from: `${name}.service`, to: `/etc/systemd/system/${name}.service` },
      ],
      ...(drain === undefined ? {} : { drain }),
      health: { command: 'true', ...(isAltered ? HEALTH : PATIENT), ...health },
    }
  }
}
