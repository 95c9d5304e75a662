import { readFile, stat } from 'node:fs/promises'
import { type Agent, request } from 'undici'
import { agentFor, type Tls } from '../../http/connector.ts'
import type { Cluster } from '../../ports/cluster.ts'
import { answerWithin } from '../../ports/deadline.ts'
import { PortError } from '../../ports/errors.ts'
import type { Addresses } from './addresses.ts'
import type { Response, Transport } from './transport.ts'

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
    this.#dispatcher = agentFor(routeTo, DEADLINE_MS)
  }

  /** Returns every response, whatever its status is. */
  async text(url: string, signal: AbortSignal, body?: unknown, deadlineMs = DEADLINE_MS): Promise<Response> {
    try {
      return await answerWithin(deadlineMs, signal, async (within) => {
        const response = await request(url, {
          dispatcher: this.#dispatcher,
          method: body === undefined ? 'GET' : 'POST',
          headers: { 'content-type': 'application/json' },
          body: body === undefined ? null : JSON.stringify(body),
          signal: within,
        })
        return { url, status: response.statusCode, text: await response.body.text() }
      })
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException
      throw new PortError('unreachable', `${url}: ${message || code}`)
    }
  }
}

const CLOSED = /other side closed|ECONNRESET|HTTP\/1\.1 protocol|alert certificate required/
/** In both cases, etcd can close the connection without a reason. */
const IF_CLOSED =
  'if this port serves only gRPC, as in k3s and RKE2, set etcd.provider to etcd-metrics or ssh; if etcd requires a client certificate, set etcd.certFile'

/** Asks each etcd member from the worker. */
export function fromWorker(addresses: Addresses, http: HttpClient): Transport {
  return {
    asksHosts: false,
    servers: async (signal) =>
      (await addresses(signal)).map(({ name, url }) => ({
        name,
        url,
        ask: (requests, within) =>
          requests.map(({ path, body, deadlineMs }) => http.text(url + path, within, body, deadlineMs)),
      })),
    whyNone: (errors) => {
      const closed = errors.find(({ message }) => CLOSED.test(message))
      return closed === undefined
        ? errors.at(-1)
        : new PortError('unreachable', `${closed.message}; ${IF_CLOSED}`, { hasAdvice: true })
    },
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
