import { readFile, stat } from 'node:fs/promises'
import { Agent, request } from 'undici'
import type { z } from 'zod'
import type { Cluster } from '../../ports/cluster.js'
import { answerWithin } from '../../ports/deadline.js'
import { PortError } from '../../ports/errors.js'
import { connector, type Tls } from '../http/connector.js'

/** Time limit of one request. It is short, so that one member that hangs does not delay the check of all members. */
const DEADLINE_MS = 2_000

const MOST_BYTES = 1024 * 1024

interface TlsFiles {
  readonly caFile?: string | undefined
  readonly certFile?: string | undefined
  readonly keyFile?: string | undefined
}

/** Sends requests to single etcd members and API servers. Throws a `PortError` if there is no valid response. */
export class HttpClient {
  readonly #dispatcher: Agent

  constructor(files: TlsFiles, cluster: Pick<Cluster, 'proxyTo'>) {
    const routeTo = async ({ href }: URL) => ({ tls: await readFiles(files), proxy: cluster.proxyTo(href) })
    this.#dispatcher = new Agent({ connect: connector(routeTo, DEADLINE_MS) })
  }

  /** Returns every response, whatever its status is. */
  async text(url: string, signal: AbortSignal, body?: unknown, deadlineMs = DEADLINE_MS) {
    try {
      return await answerWithin(deadlineMs, signal, async (within) => {
        const response = await request(url, {
          dispatcher: this.#dispatcher,
          method: body === undefined ? 'GET' : 'POST',
          headers: { 'content-type': 'application/json' },
          body: body === undefined ? null : JSON.stringify(body),
          signal: within,
        })
        return { status: response.statusCode, text: await response.body.text() }
      })
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException
      throw new PortError('unreachable', `${url}: ${message || code}`)
    }
  }

  /** Returns the JSON content of a response with status 200. */
  async json<T>(url: string, answer: z.ZodType<T>, signal: AbortSignal, body: unknown, deadlineMs?: number) {
    const { status, text } = await this.text(url, signal, body, deadlineMs)
    if (status === 400 && text.includes('CommonName'))
      throw new PortError(
        'unreachable',
        `${url} refuses a client certificate with a common name, because user authentication is on; set etcd.provider to etcd-metrics`,
      )
    if (status !== 200) throw new PortError('unreachable', `${url} returned ${status} instead of 200`)
    try {
      return answer.parse(JSON.parse(text))
    } catch {
      throw new PortError('unreachable', `${url} returned a response that is not from etcd`)
    }
  }
}

async function readFiles({ caFile, certFile, keyFile }: TlsFiles): Promise<Tls> {
  const [ca, cert, key] = await Promise.all([caFile, certFile, keyFile].map(readCertificate))
  return { ca, cert, key }
}

async function readCertificate(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined
  // Accept only regular files, because reading a device such as /dev/zero would never end.
  const file = await stat(path)
  if (!file.isFile() || file.size > MOST_BYTES) throw new Error(`${path} is not a regular file of at most 1 MiB`)
  return await readFile(path, 'utf8')
}
