import { createReadStream } from 'node:fs'
import { readFile, realpath } from 'node:fs/promises'
import { join, sep } from 'node:path'
import type { Readable } from 'node:stream'
import { z } from 'zod'
import type { MachineType } from '../../core/model.js'
import type { Deadline } from '../../ports/deadline.js'
import { PortError } from '../../ports/errors.js'
import { parseYaml, readConfiguration } from './configuration.js'
import { checksumOf, download } from './download.js'
import { type Host, ROLE_NAMES } from './inventory.js'
import { byUpdateOrder, standardService } from './standard-services.js'
import { sha256, type WantedFile, type WantedService, wantedFile, wantedService } from './wanted-service.js'

const seconds = z.number().min(0)

const file = z
  .strictObject({
    from: z.string().min(1),
    to: z.string().min(1),
    sha256: wantedFile.shape.sha256.optional(),
    mode: z
      .string()
      .regex(/^0?[0-7]{3}$/, 'must be an octal mode such as "0755"')
      .transform((mode) => mode.slice(-3))
      .default('644'),
    owner: wantedFile.shape.owner.default('root:root'),
    template: z.boolean().default(false),
  })
  .refine(
    ({ from, sha256, template }) => !isUrl(from) || (from.startsWith('https:') && sha256 !== undefined && !template),
    { message: 'must be an https:// address. Also set sha256, and do not set template', path: ['from'] },
  )

const service = z.strictObject({
  version: z.string().min(1).optional(),
  files: z.array(file).default([]),
  drain: z.boolean().optional(),
  health: z
    .strictObject({
      command: z.string().min(1).optional(),
      delay: seconds.default(5),
      interval: seconds.default(1),
      timeout: seconds.default(30),
      period: seconds.optional(),
      precheck: z.boolean().default(true),
    })
    .prefault({}),
})

const services = z
  .record(wantedService.shape.name, service, {
    error: ({ code }) => (code === 'invalid_key' ? 'is not a valid name of a systemd service' : undefined),
  })
  .default({})
const servicesFile = z.strictObject({ etcd: services, masters: services, nodes: services })

type File = z.output<typeof file>
type Service = z.output<typeof service>

function isUrl(text: string): boolean {
  return /^[a-z]+:\/\//i.test(text)
}

/** The services and files to install, from the folder in `machines.release` (docs/ssh.md). */
export class Release {
  readonly #folder: string
  readonly #roles: z.output<typeof servicesFile>
  /** Functions that open the files of the release. The keys are the checksums of the files. `wanted` fills this map. */
  readonly #contents = new Map<string, (signal: Deadline) => Promise<Readable | string>>()

  private constructor(folder: string, roles: z.output<typeof servicesFile>) {
    this.#folder = folder
    this.#roles = roles
  }

  static async read(folder: string): Promise<Release> {
    const roles = await readConfiguration(join(folder, 'services.yaml'), 'machines.release', (text) =>
      servicesFile.parse(parseYaml(text) ?? {}),
    )
    return new Release(await realpath(folder), roles)
  }

  /** Returns the services that a host must run, in the order of their updates. */
  async wanted(host: Host): Promise<WantedService[]> {
    const found = host.roles.flatMap((role) =>
      Object.entries(this.#roles[ROLE_NAMES[role]]).map((entry) => this.#service(entry, role, host)),
    )
    const services = (await Promise.all(found)).sort(byUpdateOrder)
    const names = services.map(({ name }) => name)
    const twice = names.find((name, at) => names.indexOf(name) !== at)
    if (twice === undefined) return services
    throw new PortError(
      'refused',
      `services.yaml lists ${twice} in two roles of host ${host.name}; remove it from one of them`,
    )
  }

  /** Opens a file of the release by its checksum. */
  async open(sha256: string, signal: Deadline): Promise<Readable | string> {
    const content = this.#contents.get(sha256)
    if (content === undefined) throw new PortError('refused', `no file of ${this.#folder} has the checksum ${sha256}`)
    return content(signal)
  }

  async #service([name, given]: [string, Service], role: MachineType, host: Host): Promise<WantedService> {
    const { version = null, files, drain, health } = given
    const standard = standardService(name, role)
    return {
      name,
      role,
      version,
      files: await Promise.all(files.map((one) => this.#file(one, host))),
      drain: role === 'worker' && (drain ?? standard.drain),
      ...(name === 'kubelet' && drain === false ? { neverDrains: true } : {}),
      health: {
        command: health.command === undefined ? standard.health : filledIn(health.command, host, 'health.command'),
        delaySeconds: health.delay,
        intervalSeconds: health.interval,
        timeoutSeconds: health.timeout,
        periodSeconds: health.period ?? standard.periodSeconds,
        ...(health.precheck ? {} : { precheck: false }),
      },
    }
  }

  async #file({ from, to, sha256: expected, mode, owner, template }: File, host: Host): Promise<WantedFile> {
    const path = wantedFile.shape.path.safeParse(filledIn(to, host, 'to')).data
    if (path === undefined)
      throw new PortError(
        'refused',
        `services.yaml has mistakes: to must be an absolute path without spaces, not ${to}`,
      )
    const openedBy = (sum: string, open: (signal: Deadline) => Promise<Readable | string>): WantedFile => {
      this.#contents.set(sum, open)
      return { path, sha256: sum, mode, owner }
    }
    if (isUrl(from) && expected !== undefined) return openedBy(expected, (signal) => download(from, expected, signal))
    const local = await this.#inFolder(filledIn(from, host, 'from'))
    if (template) {
      const text = filledIn(await readFile(local, 'utf8'), host, from)
      return openedBy(sha256(text), async () => text)
    }
    const sum = await checksumOf(local)
    if (expected !== undefined && expected !== sum)
      throw new PortError('refused', `${local} has the checksum ${sum}, but services.yaml expects ${expected}`)
    return openedBy(sum, async () => createReadStream(local))
  }

  /**
   * Returns the real path of a file in the release folder. Refuses files outside of this folder, because they could
   * contain secrets of the worker.
   */
  async #inFolder(from: string): Promise<string> {
    const path = await realpath(join(this.#folder, from)).catch(() => null)
    if (path === null) throw new PortError('refused', `${join(this.#folder, from)} does not exist on this worker`)
    if (path.startsWith(this.#folder + sep)) return path
    throw new PortError('refused', `${from} is outside of the folder ${this.#folder}; copy the file into the folder`)
  }
}

/** Replaces `{{ name }}` with the variables of the host. Does not print values, because they can be secrets. */
function filledIn(text: string, host: Host, where: string): string {
  const values: Record<string, string | undefined> = {
    ...host.variables,
    inventory_hostname: host.name,
    ansible_host: host.address,
  }
  return text.replace(/\{\{\s*([\w-]+)\s*\}\}/g, (_, name: string) => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined
    if (value !== undefined) return value
    throw new PortError('refused', `${where} uses {{ ${name} }}, but the inventory has no value for host ${host.name}`)
  })
}
