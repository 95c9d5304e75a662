import { z } from 'zod'
import type { Variables } from '../../core/program/built-in-drivers.ts'
import type { ErrorKind } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import { type HttpRequest, httpSender, type SendHttp } from '../http.ts'
import { taskId } from './schema.ts'

const SET_TOKEN = 'set NODEROLL_PROGRAM_PVE_TOKEN to USER@REALM!NAME=SECRET (docs/proxmox.md)'
const SET_CA = 'set NODEROLL_PROGRAM_PVE_CA to the path of a copy of /etc/pve/pve-root-ca.pem'

const envelope = z.object({ data: z.unknown().optional(), errors: z.record(z.string(), z.unknown()).nullish() })

type Fields = Readonly<Record<string, string | number>>

export interface Login {
  readonly user: string
  readonly tokenName: string
  readonly send: SendHttp
}

export function loginFrom({
  NODEROLL_PROGRAM_PVE_TOKEN: text = '',
  NODEROLL_PROGRAM_PVE_CA: caFile,
}: Variables): Login {
  const [token, user, tokenName] = /^(\S+@\S+?)!([^\s=]+)=\S+$/.exec(text.trim()) ?? []
  if (!user || !tokenName) throw new DriverError('failed', `the token is missing or incomplete; ${SET_TOKEN}`)
  // Hypervisors are in the own network, and NO_PROXY often does not list them.
  const send = httpSender({ env: {}, caFiles: caFile ? [caFile] : [], howToTrust: SET_CA })
  const headers = { authorization: `PVEAPIToken=${token}`, 'content-type': 'application/x-www-form-urlencoded' }
  return { user, tokenName, send: (request, signal) => send({ ...request, headers }, signal) }
}

export class StatusError extends DriverError {
  readonly status: number

  constructor(kind: ErrorKind, message: string, status: number) {
    super(kind, message)
    this.status = status
  }
}

/** The requests of one call to one host of Proxmox, which passes them on to the other hosts. */
export class Api {
  readonly login: Login
  readonly origin: string
  readonly #signal: AbortSignal

  constructor(login: Login, target: string, signal: AbortSignal) {
    this.login = login
    this.origin = new URL(target).origin
    this.#signal = signal
  }

  async get<T>(path: string, schema: z.ZodType<T>, fields: Fields = {}): Promise<T> {
    return schema.parse(await this.#request('GET', path, fields))
  }

  /** Returns the id of the task, if the change has one. */
  async change(method: 'POST' | 'PUT', path: string, fields: Fields = {}): Promise<string | null> {
    return taskId.parse(await this.#request(method, path, fields))
  }

  async #request(method: HttpRequest['method'], path: string, fields: Fields): Promise<unknown> {
    const form = new URLSearchParams()
    for (const [name, value] of Object.entries(fields)) form.set(name, String(value))
    const url = `${this.origin}/api2/json${path}`
    const request = method === 'GET' ? { method, url: `${url}?${form}` } : { method, url, body: `${form}` }
    const { status, statusText, text } = await this.login.send(request, this.#signal)
    const content = contentOf(text)
    if (status === 200 && content) return content.data
    const message = `${method} ${path} at ${this.origin}: ${[status, statusText, ...Object.values(content?.errors ?? {})].join(' ')}`
    if (status === 401)
      throw new DriverError('failed', `${message}; the token is wrong or has expired, so ${SET_TOKEN}`)
    // Codes above 500 come from the proxy between the hosts. A read also fails while its VM moves.
    const isUnknown = status === 200 || status > 500 || (status === 500 && method === 'GET')
    throw new StatusError(isUnknown ? 'unreachable' : kindOf(message), message, status)
  }
}

export function kindOf(message: string): ErrorKind {
  if (/Cannot allocate memory|vcpus allowed per VM|hugepage allocation failed/.test(message)) return 'noCapacity'
  return /is locked|can't lock file|no quorum|checksum mismatch|already running|not running/.test(message)
    ? 'notNow'
    : 'failed'
}

function contentOf(text: string): z.output<typeof envelope> | null {
  try {
    return envelope.parse(JSON.parse(text))
  } catch {
    return null
  }
}
