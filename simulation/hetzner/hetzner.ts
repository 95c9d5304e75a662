import { randomBytes } from 'node:crypto'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { jsonBody, LocalServer, sendJson } from '../local-server.ts'
import { Refusal } from './errors.ts'
import { SimulatedProject } from './project.ts'
import { RateLimit } from './rate-limit.ts'
import { route } from './routes.ts'

/** The API of Hetzner Cloud for one project, on 127.0.0.1. */
export class SimulatedHetzner {
  readonly project = new SimulatedProject()
  readonly rateLimit = new RateLimit()
  readonly token = randomBytes(32).toString('hex')
  readonly readOnlyToken = randomBytes(32).toString('hex')
  /** Each request so far, such as `GET /v1/servers/4711`. */
  readonly requests: string[] = []
  /** The next accepted request for each of these actions, such as `shutdown`, gets no reply. */
  readonly repliesToLose = new Set<string>()
  lostReplies = 0
  /** Runs before each request. It can throw a `Refusal`. */
  onRequest: (request: string) => void = () => undefined
  url = ''
  readonly #server = new LocalServer((request, response) => this.#answer(request, response))

  async start(): Promise<void> {
    this.url = `${await this.#server.start()}/v1`
  }

  close(): Promise<void> {
    return this.#server.close()
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url: path = '' } = request
    const body = await jsonBody(request)
    this.requests.push(`${method} ${path}`)
    this.project.catchUp()
    try {
      this.rateLimit.take()
      this.#authorize(request)
      this.onRequest(`${method} ${path}`)
      const reply = route(this.project, method, new URL(path, this.url), body)
      if (this.repliesToLose.delete(path.replace(/.*\//, ''))) {
        this.lostReplies++
        response.destroy()
      } else sendJson(response, method === 'POST' ? 201 : 200, reply, this.rateLimit.headers())
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      const { status, code, message } = error
      sendJson(response, status, { error: { code, message, details: null } }, this.rateLimit.headers())
    }
  }

  #authorize({ method, headers: { authorization } }: IncomingMessage): void {
    if (authorization === `Bearer ${this.token}`) return
    if (authorization !== `Bearer ${this.readOnlyToken}`) throw new Refusal('unauthorized', 'unable to authenticate')
    // hcloud-go 2.51 has replaced `token_readonly` with this code.
    if (method !== 'GET') throw new Refusal('forbidden', 'not allowed because token is readonly')
  }
}
