import { randomUUID } from 'node:crypto'
import { open, stat } from 'node:fs/promises'
import { KubeApi } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'

/** One request to an API server, and its response. */
export interface AuditRecord {
  /** The time at which the request arrived, in milliseconds since 1970. */
  time: number
  user: string
  userAgent: string
  verb: string
  /** Empty if the URL contains no resource type, for example `/readyz`. */
  resource: string
  subresource: string
  namespace: string
  name: string
  code: number
  /** The object or patch in the request. Only set for writes. */
  // biome-ignore lint/suspicious/noExplicitAny: the tests read fields of any request body
  requestBody?: any
  uri: string
}

export type AuditFilter = Partial<AuditRecord> | ((record: AuditRecord) => boolean)

export interface AuditLogOptions {
  file: string
  /** The URLs of all API servers that write to this audit log. */
  urls: string[]
  ca: string
  token: string
}

const WRITES = ['create', 'update', 'patch', 'delete', 'deletecollection']
const MARKER = '/version?marker='

/**
 * Reads the audit log of the API servers. Call `settled()` first, because the latest requests may not be in the file
 * yet. The file contains a watch request only after the watch has ended.
 */
export class AuditLog {
  readonly #options: AuditLogOptions
  readonly #apis: KubeApi[]

  constructor(options: AuditLogOptions) {
    this.#options = options
    this.#apis = options.urls.map((url) => new KubeApi({ url, ca: options.ca, token: options.token }))
  }

  /** Returns the current end of the log. Pass it to `since` or `writes` to get only later requests. */
  async mark(): Promise<number> {
    await this.settled()
    return (await stat(this.#options.file)).size
  }

  async since(position: number, filter: AuditFilter = {}): Promise<AuditRecord[]> {
    const matches = typeof filter === 'function' ? filter : (record: AuditRecord) => isLike(record, filter)
    return (await this.records(position)).filter(matches)
  }

  protected async records(position: number): Promise<readonly AuditRecord[]> {
    const lines = (await this.#read(Math.max(0, position - 1))).split('\n')
    lines.pop() // The text after the last line break is empty or an incomplete entry.
    // Omit the first line, because it belongs to an entry that began before `position`.
    if (position > 0) lines.shift()
    return lines.filter(isOfInterest).map(toRecord)
  }

  /**
   * Returns all write requests since `position`, including dry runs. With `user`, returns only the requests of this
   * user.
   */
  async writes(position: number, user?: string): Promise<AuditRecord[]> {
    return await this.since(
      position,
      // An access review is a question, although its verb is `create`.
      (record) =>
        WRITES.includes(record.verb) &&
        record.resource !== 'selfsubjectaccessreviews' &&
        (user === undefined || record.user === user),
    )
  }

  /**
   * Sends a marker request to each API server, and waits until the log contains all markers. All earlier requests are
   * then in the log.
   */
  async settled(): Promise<void> {
    const markers = this.#apis.map(async (api) => {
      const position = (await stat(this.#options.file)).size
      const marker = randomUUID()
      await api.ok('GET', `${MARKER}${marker}`, undefined, { signal: AbortSignal.timeout(10_000) })
      await waitUntil(async () => (await this.#read(position)).includes(marker), {
        for: 'a request of ours in the audit log',
        everyMs: 5,
      })
    })
    await Promise.all(markers)
  }

  close(): void {
    for (const api of this.#apis) api.close()
  }

  async #read(position: number): Promise<string> {
    const file = await open(this.#options.file, 'r')
    try {
      const { size } = await file.stat()
      const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.max(0, size - position)), { position })
      return buffer.toString('utf8', 0, bytesRead)
    } finally {
      await file.close()
    }
  }
}

function isOfInterest(line: string): boolean {
  return line.includes('"ResponseComplete"') && !line.includes(MARKER)
}

function isLike(record: AuditRecord, wanted: Partial<AuditRecord>): boolean {
  return Object.entries(wanted).every(([key, value]) => record[key as keyof AuditRecord] === value)
}

function toRecord(line: string): AuditRecord {
  const event = JSON.parse(line)
  const target = event.objectRef ?? {}
  return {
    time: Date.parse(event.requestReceivedTimestamp),
    user: event.user?.username ?? '',
    userAgent: event.userAgent ?? '',
    verb: event.verb,
    resource: target.resource ?? '',
    subresource: target.subresource ?? '',
    namespace: target.namespace ?? '',
    name: target.name ?? '',
    code: event.responseStatus?.code ?? 0,
    ...(event.requestObject === undefined ? {} : { requestBody: event.requestObject }),
    uri: event.requestURI,
  }
}
