import { basename, dirname } from 'node:path/posix'
import { STANDARD_SERVICES } from './standard-services.ts'
import { manifestOf, readManifest, sha256, type WantedFile, type WantedService } from './wanted-service.ts'

/** What the script `READ` prints about a host. */
export interface HostState {
  /** The services that a rollout has prepared. */
  readonly prepared: readonly WantedService[]
  /** The services that noderoll has updated, but not verified yet, each with the run that its update must replace. */
  readonly onTrial: ReadonlyMap<string, string>
  /** Names of the services whose update noderoll has neither confirmed nor reverted. */
  readonly unconfirmed: ReadonlySet<string>
  /** Names of the prepared services that the last release does not list. */
  readonly removed: ReadonlySet<string>
  /** The token of the last job that handled the update of each service. */
  readonly jobs: ReadonlyMap<string, string>
  /** The content of the file `started` of each service. */
  readonly lastStarts: ReadonlyMap<string, string>
  /** Checksums of the stored files. */
  readonly stored: ReadonlySet<string>
  readonly units: ReadonlyMap<string, Unit>
  /** The installed files, by path. */
  readonly files: ReadonlyMap<string, LiveFile>
}

/** The state of a systemd unit. */
interface Unit {
  readonly exists: boolean
  readonly isRunning: boolean
  /** systemd's id of the current run. */
  readonly run: string
  readonly startedAtSeconds: number
  readonly needsReload: boolean
  /** True if the program of the process is no longer on the disk. */
  readonly programReplaced: boolean
  /** Path of the running program. Empty if there is none. */
  readonly program: string
  /** Device and inode of the unit file, its drop-ins, the running program, and a script that has started it. */
  readonly uses: readonly string[]
}

interface LiveFile {
  /** Device, inode, size and change time of the file. If this value is the same, the file has not changed. */
  readonly identity: string
  readonly mode: string
  /** `user:group`, once with names and once with numbers. */
  readonly owners: readonly string[]
}

export function readState(output: string): HostState {
  const prepared: WantedService[] = []
  const onTrial = new Map<string, string>()
  const unconfirmed = new Set<string>()
  const removed = new Set<string>()
  const jobs = new Map<string, string>()
  const lastStarts = new Map<string, string>()
  const stored = new Set<string>()
  const files = new Map<string, LiveFile>()
  for (const line of output.split('\n')) {
    const [kind, name = '', ...rest] = line.split(' ')
    if (kind === 'manifest') prepared.push(...readManifest(line.slice(kind.length + 1)))
    else if (kind === 'trial') onTrial.set(name, rest.join(' '))
    else if (kind === 'unconfirmed') unconfirmed.add(name)
    else if (kind === 'removed') removed.add(name)
    else if (kind === 'job') jobs.set(name, rest.join(' '))
    else if (kind === 'started') lastStarts.set(name, rest.join(' '))
    else if (kind === 'stored') stored.add(name)
    else if (kind === 'file') files.set(name, { identity: rest[0] ?? '', mode: rest[1] ?? '', owners: rest.slice(2) })
  }
  const units = new Map<string, Unit>()
  // systemctl prints an empty line between two units.
  for (const text of output.split('\n\n')) {
    const found = propertiesIn(text)
    const uses = text.match(/(?<=^uses ).*/gm) ?? []
    if (found.Id !== undefined) units.set(found.Id.replace(/\.service$/, ''), unitOf(found, uses))
  }
  return { prepared, onTrial, unconfirmed, removed, jobs, lastStarts, stored, units, files }
}

/** Returns the lines `NAME=VALUE` of a text. */
export function propertiesIn(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries([...text.matchAll(/^([^=\n]+)=(.*)$/gm)].map(([, name, value]) => [name, value]))
}

function unitOf(found: Readonly<Record<string, string>>, uses: readonly string[]): Unit {
  // systemd prints the start time in this format: `Wed 2026-12-23 19:10:19 UTC`.
  const [, date, time] = /(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)/.exec(found.ExecMainStartTimestamp ?? '') ?? []
  return {
    exists: found.LoadState === 'loaded',
    isRunning: found.ActiveState === 'active' && found.SubState === 'running',
    run: found.InvocationID ?? '',
    startedAtSeconds: Date.parse(`${date}T${time}Z`) / 1000,
    needsReload: found.NeedDaemonReload === 'yes',
    programReplaced: found.ProgramReplaced === 'yes',
    program: found.Program ?? '',
    uses,
  }
}

/**
 * Returns how a service differs from its prepared files (KTRW-05). Also checks the running process, because an earlier
 * rollout may have replaced the files without restarting the service. `sums` are the checksums of the installed files.
 */
export function whyBehind(
  wanted: WantedService,
  { units, files, lastStarts, onTrial }: HostState,
  sums: ReadonlyMap<string, string>,
): string[] {
  const changed = wanted.files.filter((file) => sums.get(file.path) !== file.sha256)
  if (changed.length > 0) return [`outdated files: ${changed.map(({ path }) => path.split('/').at(-1)).join(', ')}`]
  const rights = wanted.files.filter((file) => !hasRights(files.get(file.path), file))
  if (rights.length > 0) return [`wrong mode or owner: ${rights.map(({ path }) => path).join(', ')}`]
  const unit = units.get(wanted.name)
  if (unit === undefined || !unit.isRunning) return ['it is not running']
  if (unit.needsReload) return ['its unit file has changed since systemd loaded it']
  if (unit.programReplaced) return ['its process still runs the old program']
  const unused = whyUnused(wanted, unit, files)
  if (unused !== null) return [unused]
  // The times below cannot prove a restart within one second, or after the clock was set back.
  if (onTrial.get(wanted.name) === unit.run) return ['it has not restarted since its update began']
  if (lastStarts.get(wanted.name) === `${unit.run} ${sha256(manifestOf(wanted))}`) return []
  // The last part of `identity` is the time when the file last changed.
  const changes = wanted.files.map(({ path }) => Number(files.get(path)?.identity.split(':').at(-1)))
  // systemd reports the time of the start only in whole seconds.
  return unit.startedAtSeconds >= Math.floor(Math.max(0, ...changes))
    ? []
    : ['it has not restarted since its files changed']
}

function hasRights(live: LiveFile | undefined, { mode, owner }: WantedFile): boolean {
  if (live === undefined || Number(live.mode) !== Number(mode)) return false
  return owner.split(':').every((part, at) => live.owners.some((one) => one.split(':')[at] === part))
}

/** Finds a unit file or a program that is installed, but has no effect, because systemd uses a file at another path. */
function whyUnused({ name, files }: WantedService, unit: Unit, live: HostState['files']): string | null {
  const paths = files.map(({ path }) => path)
  const isUsed = (path: string): boolean => unit.uses.some((id) => live.get(path)?.identity.startsWith(`${id}:`))
  const isUnitFile = (path: string): boolean =>
    basename(path) === `${name}.service` || (basename(dirname(path)) === `${name}.service.d` && path.endsWith('.conf'))
  const ignored = paths.filter((path) => !paths.some((other) => basename(other) === basename(path) && isUsed(other)))
  const unitFile = ignored.find(isUnitFile)
  if (unitFile !== undefined) return `systemd has not loaded ${unitFile}`
  // Other programs, such as k3s, unpack a program with their own name and run it.
  if (!STANDARD_SERVICES.includes(name) || basename(unit.program) !== name) return null
  const program = files.find((file) => isProgramOf(name, file) && ignored.includes(file.path))
  return program === undefined ? null : `its unit runs ${unit.program}, not ${program.path}`
}

/** Checks the mode too, because files such as /etc/default/kubelet have the name of their program. */
export function isProgramOf(service: string, { path, mode }: WantedFile): boolean {
  return basename(path) === service && (Number.parseInt(mode, 8) & 0o111) !== 0
}
