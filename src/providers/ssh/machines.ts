import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { KeptReads } from '../../core/hosts/kept-reads.ts'
import type { Machine, MachineType, RebootSignal } from '../../core/model/machine.ts'
import type { HostState } from '../../core/offer/host-offer.ts'
import { printableLine } from '../../core/text/printable.ts'
import { type Deadline, unlessAborted } from '../../ports/deadline.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import {
  type Freshness,
  HOSTS_AT_ONCE,
  type KeptReadsOf,
  type Listing,
  type MachineChange,
  type Machines,
  type OperatingSystem,
  type OperationState,
  type Together,
} from '../../ports/machines.ts'
import type { CheckedService, HostCopy, HostService, Services } from '../../ports/services.ts'
import type { Shell } from '../../ports/shell.ts'
import type { Tasks } from '../../ports/tasks.ts'
import type { SshEnvironment } from './environment.ts'
import type { FoundService } from './found-service.ts'
import { machineOf } from './host-machine.ts'
import { CHECK } from './host-scripts.ts'
import { propertiesIn } from './host-state.ts'
import { type FoundHost, Hosts } from './hosts.ts'
import { type Host, readHosts, readInventory } from './inventory.ts'
import { LastReads } from './last-reads.ts'
import type { SshOptions } from './options.ts'
import { REBOOT, REBOOT_SIGNAL, rebootSignalIn } from './reboot-scripts.ts'
import { Release } from './release.ts'
import { hostStateIn, SERVICES_AND_MOUNTS } from './services-and-mounts.ts'
import { shellOf } from './shells.ts'
import { SshClient } from './ssh-client.ts'
import { byUpdateOrder } from './standard-services.ts'
import { SshTasks } from './tasks/tasks.ts'
import { ACCEPT, CONFIRM, FINISH_REVERT, REVERT, UPDATE } from './update-scripts.ts'
import type { WantedService } from './wanted-service.ts'

/** Lets the client notice that a connection has ended. */
const SECOND_TRY_MS = 100
/** Lower than `HOSTS_AT_ONCE`, because copying files needs much more bandwidth than reading the state of a host. */
const COPIES_AT_ONCE = 10

/** Self-managed hosts. Each role of a host is a machine with an id such as `etcd/cp-1`. */
export class SshMachines implements Machines, Services, OperatingSystem {
  readonly services: Services = this
  readonly os: OperatingSystem = this
  readonly tasks: Tasks
  readonly #options: SshOptions
  readonly #ssh: SshClient
  readonly #hosts: Hosts
  readonly #reads = new LastReads()
  /** The hosts that `list` returned last. `together` checks their services. */
  #last: readonly FoundHost[] = []
  /** The hosts on which noderoll has found etcd or an API server. They stay here while they are off. */
  readonly #withServers = new Set<string>()

  constructor(options: SshOptions, environment: SshEnvironment) {
    this.#options = options
    this.#ssh = new SshClient(environment)
    this.#hosts = new Hosts(this.#ssh)
    this.tasks = new SshTasks(this.#ssh, (id) => this.#mustHaveHost(id))
  }

  async list(signal: Deadline, _?: Freshness, keptReadsOf?: KeptReadsOf): Promise<Listing> {
    const [{ hosts, inventory }, release] = await Promise.all([readInventory(this.#options), this.#release()])
    const kept = await keptReadsOf?.(inventory)
    this.#last = await inParallel(hosts, HOSTS_AT_ONCE, async (host) => {
      const valid = kept && (await this.#validRead(host, release, kept))
      return (
        valid ?? this.#reads.keep(host.name, () => this.#readPatiently(host, release, signal), kept?.stampOf(host.name))
      )
    })
    return { machines: this.#last.flatMap((found) => this.#rolesOf(found)), groups: [], inventory }
  }

  async get(id: string, signal: Deadline): Promise<Machine | null> {
    const [host, release] = await Promise.all([this.#host(id), this.#release()])
    if (host === null) return null
    const found = await this.#reads.keep(host.name, () => this.#readOrWhy(host, release, signal))
    return machineOf(found, roleIn(id), this.#options)
  }

  async refusals(): Promise<string[]> {
    return []
  }

  /** Refuses a change if a systemd unit does not exist. Warns about new programs without a version. */
  async together(changes: readonly MachineChange[]): Promise<Together> {
    const changing = new Set(changes.map(({ machine }) => machine.id))
    const refusals: Record<string, string[]> = {}
    const warnings = new Set<string>()
    for (const { host, services, versions } of this.#last) {
      for (const { name, wanted, unitExists, hasNewProgram } of services) {
        const id = `${wanted.role}/${host.name}`
        const why = `the unit ${name}.service does not exist on the host; install it, or add its unit file to services.yaml`
        const isNew = wanted.files.some(({ path }) => path.endsWith(`/${name}.service`))
        if (!unitExists && !isNew) refusals[id] = [...(refusals[id] ?? []), why]
        if (changing.has(id) && hasNewProgram && wanted.version === null && versions.get(name))
          warnings.add(`noderoll cannot check the new version of ${name}; set its version in services.yaml`)
      }
    }
    return { refusals, warnings: [...warnings] }
  }

  async clusterOperation(): Promise<null> {
    return null
  }

  async controlShells(signal: Deadline): Promise<readonly Shell[]> {
    if (this.#last.length === 0) await this.list(signal)
    const mayServe = ({ name, roles }: Host): boolean =>
      this.#withServers.has(name) || roles.some((role) => role !== 'worker')
    return (await readHosts(this.#options)).filter(mayServe).map((host) => shellOf(this.#ssh, host))
  }

  async operation(): Promise<OperationState> {
    return { kind: 'done' }
  }

  async prepare(
    signal: Deadline,
    tell: (why: readonly string[]) => Promise<void>,
    forHost: HostCopy = (_, copy) => copy(signal),
  ): Promise<void> {
    const [hosts, release] = await Promise.all([readHosts(this.#options), this.#release()])
    const found = await inParallel(hosts, HOSTS_AT_ONCE, (host) => this.#read(host, release, signal))
    if (release === null) {
      for (const { host, services } of found) for (const service of services) mustBeReady(service, host)
      if (found.some(({ services }) => services.length > 0)) return
      throw new PortError(
        'refused',
        'machines.release is missing, and no earlier rollout has copied files to these hosts; set machines.release',
      )
    }
    let left = found.length
    await inParallel(found, COPIES_AT_ONCE, async (one) => {
      await tell([`still copying files to ${left} of ${found.length} hosts`])
      await forHost(one.host.name, (within) =>
        this.#hosts.prepare(one, (sha256) => release.open(sha256, within), within),
      )
      left--
    })
  }

  async servicesOf(id: string, signal: Deadline): Promise<readonly HostService[]> {
    const { host, services } = await this.#read(await this.#mustHaveHost(id), await this.#release(), signal)
    const own = services.filter(({ wanted }) => wanted.role === roleIn(id))
    for (const service of own) mustBeReady(service, host)
    // The settings on the host apply, because another noderoll version with other defaults may have begun the rollout.
    return own.map((service) => {
      const { drain, health } = service.prepared ?? service.wanted
      return { ...service, needsDrain: drain, health }
    })
  }

  async prepared(id: string, signal: Deadline): Promise<readonly HostService[]> {
    // Do not read the release folder: a rollback must also work after the files in this folder have changed.
    const { services, unlisted } = await this.#read(await this.#mustHaveHost(id), null, signal)
    return [...services, ...unlisted].filter(({ wanted }) => wanted.role === roleIn(id)).sort(byUpdateOrder)
  }

  async update(id: string, { name, lastStart }: HostService, token: string, signal: Deadline): Promise<void> {
    await this.#run(id, UPDATE, [token, name, lastStart], signal)
  }

  async check(id: string, { name, health }: CheckedService, signal: Deadline) {
    const found = propertiesIn(
      await this.#ssh.read(await this.#mustHaveHost(id), CHECK, [name, health.command ?? ''], signal),
    )
    const run = found.InvocationID ?? ''
    if (found.ActiveState !== 'active' || found.SubState !== 'running')
      return { run, why: `systemd reports the state ${found.ActiveState} (${found.SubState})` }
    if (found.HealthCode === undefined) return { run, why: null }
    const said = printableLine(found.Said ?? '')
    return { run, why: `its health check failed with exit code ${found.HealthCode}${said === '' ? '' : `: ${said}`}` }
  }

  async accept(id: string, name: string, run: string, signal: Deadline): Promise<void> {
    await this.#run(id, ACCEPT, [name, run], signal)
  }

  async confirm(id: string, token: string, signal: Deadline): Promise<void> {
    await this.#run(id, CONFIRM, [token], signal)
  }

  async revert(id: string, names: readonly string[], token: string, signal: Deadline): Promise<readonly string[]> {
    return (await this.#run(id, REVERT, [token, ...names], signal)).match(/(?<=^ran ).*/gm) ?? []
  }

  async finishRevert(id: string, token: string, signal: Deadline): Promise<void> {
    await this.#run(id, FINISH_REVERT, [token], signal)
  }

  async reboot(id: string, bootId: string, signal: Deadline): Promise<void> {
    await this.#ssh.run(await this.#mustHaveHost(id), REBOOT, [bootId], signal, undefined, 'unreachable')
  }

  async rebootSignal(id: string, signal: Deadline): Promise<RebootSignal> {
    const host = await this.#mustHaveHost(id)
    try {
      return rebootSignalIn(await this.#ssh.read(host, REBOOT_SIGNAL, [], signal))
    } catch (error) {
      // A step asks each host that the list shows as running.
      this.#reads.forget(host.name)
      throw error
    }
  }

  async hostState(id: string, services: readonly string[], signal: Deadline): Promise<HostState> {
    return hostStateIn(
      await this.#ssh.read(await this.#mustHaveHost(id), SERVICES_AND_MOUNTS, services, signal),
      services,
    )
  }

  async #run(id: string, script: string, args: readonly string[], signal: Deadline): Promise<string> {
    return this.#ssh.run(await this.#mustHaveHost(id), script, [roleIn(id), ...args], signal)
  }

  async #release(): Promise<Release | null> {
    return this.#options.release === undefined ? null : Release.read(this.#options.release)
  }

  async #host(id: string): Promise<Host | null> {
    const hosts = await readHosts(this.#options)
    return hosts.find(({ name, roles }) => roles.some((role) => `${role}/${name}` === id)) ?? null
  }

  async #mustHaveHost(id: string): Promise<Host> {
    const host = await this.#host(id)
    if (host === null) throw new PortError('notFound', `the inventory does not contain ${id}`)
    return host
  }

  async #read(host: Host, release: Release | null, signal: Deadline): Promise<FoundHost> {
    return this.#hosts.read(host, release && (await release.wanted(host)), signal)
  }

  #rolesOf(found: FoundHost): Machine[] {
    return found.host.roles.map((role) => machineOf(found, role, this.#options))
  }

  /** Returns the last read, unless the cluster, the inventory or the release has changed for this host. */
  async #validRead(host: Host, release: Release | null, kept: KeptReads): Promise<FoundHost | null> {
    const { found, stamp } = this.#reads.of(host.name) ?? {}
    if (!found || !stamp || !isDeepStrictEqual(found.host, host)) return null
    if (!kept.isValid(host.name, stamp, this.#rolesOf(found))) return null
    if (release === null) return found
    // The new read reports a mistake in the release.
    const wanted = await release.wanted(host).catch(() => null)
    return isDeepStrictEqual(wanted, found.wanted ?? found.services.map((one) => one.wanted)) ? found : null
  }

  /** Among hundreds of logins, one can fail by chance. So a host that answered the last read gets a second try. */
  async #readPatiently(host: Host, release: Release | null, signal: Deadline): Promise<FoundHost> {
    const hasAnswered = this.#reads.of(host.name)?.found.identity !== undefined
    const found = await this.#readOrWhy(host, release, signal)
    if (!hasAnswered || !isTemporary(found.error)) return found
    await unlessAborted(sleep(this.#ssh.pauseMs(host) + SECOND_TRY_MS), signal)
    return this.#readOrWhy(host, release, signal)
  }

  /**
   * If noderoll cannot read a host, returns the reason instead of throwing an error. `list` can then still return the
   * other hosts.
   */
  async #readOrWhy(host: Host, release: Release | null, signal: Deadline): Promise<FoundHost> {
    let wanted: readonly WantedService[] | null = null
    try {
      wanted = release && (await release.wanted(host))
      const found = await this.#hosts.read(host, wanted, signal)
      if (Object.keys(found.identity?.servers ?? {}).length > 0) this.#withServers.add(host.name)
      return found
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof PortError)) throw error
      return { host, services: [], unlisted: [], versions: new Map(), error, wanted: wanted ?? [] }
    }
  }
}

function roleIn(id: string): MachineType {
  return id.split('/')[0] as MachineType
}

/** Throws if prepared files on the host are missing, or differ from the files that this worker wants to install. */
function mustBeReady({ name, prepared, missing: [file] }: FoundService, host: Host): void {
  const restart = 'then start the rollout again'
  if (prepared === null)
    throw new PortError(
      'refused',
      `the files for ${name} differ from the files that were copied to ${host.name}; copy the same folder machines.release to all noderoll workers, ${restart}`,
    )
  if (file !== undefined)
    throw new PortError(
      'refused',
      `the new version of ${file.path} is no longer on ${host.name}; set machines.release, ${restart}`,
    )
}
