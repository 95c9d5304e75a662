import type { RequestListener } from 'node:http'
import { createServer as createHttpsServer, type Server as HttpsServer } from 'node:https'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Certificate } from '../certificate.ts'
import type { Gate } from './gate.ts'

const HOST = '127.0.0.1'
/**
 * The server closes a connection that is idle for this long. Clients must close idle connections earlier, because a
 * request on a closing connection fails.
 */
const KEEP_ALIVE_MS = 90_000
const NOTICE_MS = 20

/**
 * Serves HTTPS on one port of this machine. While the gate is closed, the listener behaves like a frozen process: it
 * accepts connections but sends nothing, not even a TLS handshake.
 */
export class TlsListener {
  readonly #https: HttpsServer
  readonly #gate: Gate
  readonly #sockets = new Set<Socket>()
  readonly #waiting = new Set<Socket>()
  #server: Server | null = null
  #port: number

  constructor(certificate: Certificate, gate: Gate, port: number, handler: RequestListener) {
    this.#port = port
    this.#gate = gate
    this.#https = createHttpsServer(certificate, handler)
    this.#https.keepAliveTimeout = KEEP_ALIVE_MS
    this.#https.requestTimeout = 0
    // Ignore clients that do not speak TLS or that disconnect during the handshake.
    this.#https.on('tlsClientError', () => undefined)
    gate.onOpen(() => this.#greetAll())
  }

  get url(): string {
    return `https://${HOST}:${this.#port}`
  }

  async start(): Promise<void> {
    const server = createServer((socket) => this.#connected(socket))
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen(this.#port, HOST, resolve)
    })
    this.#port = (server.address() as AddressInfo).port
    this.#server = server
  }

  /** Closes all connections. Refuses new connections until the next call of `start`. */
  async stop(): Promise<void> {
    const server = this.#server
    if (server === null) return
    this.#server = null
    const closed = new Promise<void>((resolve) => server.close(() => resolve()))
    for (const socket of this.#sockets) socket.destroy()
    await closed
    // Give clients in this process time to notice that their connections are closed.
    await sleep(NOTICE_MS)
  }

  #connected(socket: Socket): void {
    this.#sockets.add(socket)
    socket.setNoDelay(true)
    socket.on('error', () => undefined)
    socket.on('close', () => {
      this.#sockets.delete(socket)
      this.#waiting.delete(socket)
    })
    if (this.#gate.isOpen) this.#https.emit('connection', socket)
    else this.#waiting.add(socket)
  }

  #greetAll(): void {
    for (const socket of this.#waiting) this.#https.emit('connection', socket)
    this.#waiting.clear()
  }
}
