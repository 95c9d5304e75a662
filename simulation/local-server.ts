import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Certificate } from './kubernetes/certificate.ts'

export type Handler = (request: IncomingMessage, response: ServerResponse) => Promise<void>

const BODY_LIMIT = 1_000_000
/** noderoll keeps its rate limits by endpoint. A cloud on the port of a closed one would inherit them. */
const usedPorts = new Set<number>()

/** An HTTP server on a free port of 127.0.0.1, or an HTTPS server if it has a certificate. */
export class LocalServer {
  readonly #server: Server
  readonly #scheme: string

  constructor(handler: Handler, certificate: Certificate | null = null) {
    const listener = (request: IncomingMessage, response: ServerResponse) => {
      handler(request, response).catch((error: unknown) => {
        if (response.headersSent) response.destroy()
        else sendJson(response, 500, { code: 'SimulationFault', message: String(error) })
      })
    }
    this.#scheme = certificate === null ? 'http' : 'https'
    this.#server = certificate === null ? createServer(listener) : createHttpsServer({ ...certificate }, listener)
    // Close idle connections late, so that clients close them first. A request fails if the server closes its
    // connection at the same moment.
    this.#server.keepAliveTimeout = 60_000
  }

  /** Starts the server and returns its URL. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    const { port } = this.#server.address() as AddressInfo
    if (usedPorts.has(port)) {
      await once(this.#server.close(), 'close')
      return this.start()
    }
    usedPorts.add(port)
    return `${this.#scheme}://127.0.0.1:${port}`
  }

  /** Stops the server and closes all open connections. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()))
    this.#server.closeAllConnections()
    // `closeAllConnections` misses a connection whose TLS handshake is still in progress.
    this.#server.on('secureConnection', (socket) => socket.destroy())
    await closed
  }
}

/** Parses the request body as JSON. Returns undefined if the body is empty or not valid JSON. */
export async function jsonBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > BODY_LIMIT) throw new Error(`a body of more than ${BODY_LIMIT} bytes`)
    chunks.push(chunk)
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString())
  } catch {
    return undefined
  }
}

export function sendJson(
  response: ServerResponse,
  status: number,
  body: unknown,
  headers: Readonly<Record<string, string>> = {},
): void {
  const text = typeof body === 'string'
  response.writeHead(status, { 'content-type': text ? 'text/plain' : 'application/json', ...headers })
  response.end(text ? body : JSON.stringify(body))
}
