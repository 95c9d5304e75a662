import type { Readable } from 'node:stream'
import type { Deadline } from '../../ports/deadline.ts'
import type { PortError } from '../../ports/errors.ts'
import { type FoundService, foundService } from './found-service.ts'
import { type HostIdentity, identityIn } from './host-identity.ts'
import { PREPARE, READ, REMOVE, STORE, SUMS, VERSIONS } from './host-scripts.ts'
import { type HostState, readState } from './host-state.ts'
import type { Host } from './inventory.ts'
import type { SshClient } from './ssh-client.ts'
import { byUpdateOrder, STANDARD_SERVICES, versionIn } from './standard-services.ts'
import { manifestOf, sha256, type WantedService } from './wanted-service.ts'

export interface FoundHost {
  readonly host: Host
  /** Empty if noderoll could not read the host. */
  readonly services: readonly FoundService[]
  /** Services that an earlier rollout has prepared, but that the release does not list. */
  readonly unlisted: readonly FoundService[]
  /** The versions of all standard services that run on the host. Null if a program reports no version. */
  readonly versions: ReadonlyMap<string, string | null>
  readonly identity?: HostIdentity
  /** Why noderoll could not read the host. */
  readonly error?: PortError
  /** The services of the release, if noderoll could not read the host. */
  readonly wanted?: readonly WantedService[]
}

/** Reads and prepares hosts. */
export class Hosts {
  readonly #ssh: SshClient
  /** Cached file checksums and program versions. Reading them each time would be slow. */
  readonly #known = new Map<string, string>()

  constructor(ssh: SshClient) {
    this.#ssh = ssh
  }

  /**
   * Reads the state of the services in `wanted`. If `wanted` is null, reads the services that an earlier rollout
   * prepared.
   */
  async read(host: Host, wanted: readonly WantedService[] | null, signal: Deadline): Promise<FoundHost> {
    const units = [...STANDARD_SERVICES, ...(wanted ?? []).map(({ name }) => name)].map((name) => `${name}.service`)
    const paths = wanted?.flatMap(({ files }) => files.map(({ path }) => path)) ?? []
    const output = await this.#ssh.read(host, READ, [...units, '--', ...paths], signal)
    const state = readState(output)
    const identity = identityIn(output, state)
    const prepared = state.prepared.filter(({ role }) => host.roles.includes(role)).sort(byUpdateOrder)
    const services = wanted ?? prepared.filter(({ name }) => !state.removed.has(name))
    const unlisted = prepared.filter(({ name }) => !services.some((one) => one.name === name))
    const identities = new Map([...state.files].map(([path, { identity }]) => [path, identity]))
    const sums = await this.#linesFor(host, SUMS, identities, signal)
    const versions = await this.#versions(host, state, signal)
    const compare = (service: WantedService): FoundService =>
      foundService(service, state, sums, versions.get(service.name) ?? null)
    return { host, services: services.map(compare), unlisted: unlisted.map(compare), versions, identity }
  }

  /** Copies the files that are not on the host yet. Does not install them. */
  async prepare(
    { host, services, unlisted }: FoundHost,
    content: (sha256: string) => Promise<Readable | string>,
    signal: Deadline,
  ): Promise<void> {
    const missing = services.flatMap((service) => service.missing.map((file) => file.sha256))
    for (const sum of new Set(missing)) await this.#ssh.run(host, STORE, [sum], signal, await content(sum))
    for (const { name, wanted, prepared } of services) {
      const manifest = manifestOf(wanted)
      if (prepared === null || manifestOf(prepared) !== manifest)
        await this.#ssh.run(host, PREPARE, [name, sha256(manifest)], signal, manifest)
    }
    const removed = unlisted.filter(({ prepared }) => prepared !== null).map(({ name }) => name)
    if (removed.length > 0) await this.#ssh.run(host, REMOVE, removed, signal)
  }

  async #versions(host: Host, { units }: HostState, signal: Deadline): Promise<FoundHost['versions']> {
    const running = [...units].filter(([name, { isRunning }]) => isRunning && STANDARD_SERVICES.includes(name))
    const runs = new Map(running.map(([name, { run, program }]) => [name, `${run} ${program}`]))
    const lines = await this.#linesFor(host, VERSIONS, runs, signal)
    return new Map([...lines].map(([name, line]) => [name, versionIn(line)]))
  }

  /**
   * Runs a script that prints one line for each name in `states`, and returns the lines by name. Caches each line until
   * the state of its name changes. An empty line is not cached, because the script could not read the data.
   */
  async #linesFor(
    host: Host,
    script: string,
    states: ReadonlyMap<string, string>,
    signal: Deadline,
  ): Promise<ReadonlyMap<string, string>> {
    const names = [...states.keys()]
    const keyOf = (name: string) => `${host.name} ${name} ${states.get(name)}`
    const unknown = names.filter((name) => !this.#known.get(keyOf(name)))
    if (unknown.length > 0) {
      const lines = (await this.#ssh.read(host, script, unknown, signal)).split('\n')
      for (const [index, name] of unknown.entries()) this.#known.set(keyOf(name), lines[index] ?? '')
    }
    return new Map(names.map((name) => [name, this.#known.get(keyOf(name)) ?? '']))
  }
}
