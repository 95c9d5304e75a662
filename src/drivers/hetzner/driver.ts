// The driver for Hetzner Cloud (docs/hetzner.md).
import type { ProgramAnswer, ProgramChange, Verb } from '../../ports/program.ts'
import { DriverError } from '../driver-error.ts'
import type { DriverRequest, DriverSettings, HttpDriver } from '../http-driver.ts'
import { Api } from './api.ts'
import { assess, whyNoRestart } from './assess.ts'
import { HetznerError } from './hetzner-error.ts'
import { describeServer } from './machine.ts'
import { Polls } from './polls.ts'
import { Project } from './project.ts'
import type { Server } from './replies.ts'

/** noderoll describes a server right before each other verb. */
const JUST_READ_MS = 1_000
/** A plan lists the servers, and then assesses all that must change. A request for each would be too many. */
const JUST_LISTED_MS = 30_000
/** Enough to bring a node back, and to attach its volumes. */
const REQUESTS_FOR_A_STOP = 100

export function openDriver(settings: DriverSettings): HttpDriver {
  return new HetznerDriver(new Api(settings))
}

class HetznerDriver implements HttpDriver {
  readonly #api: Api
  readonly #project: Project
  readonly #polls: Polls
  #lastAssessment: Promise<unknown> = Promise.resolve()

  constructor(api: Api) {
    this.#api = api
    this.#project = new Project(api)
    this.#polls = new Polls(this.#project)
  }

  async answer(verb: Verb, request: DriverRequest, signal: AbortSignal): Promise<ProgramAnswer> {
    if (verb === 'describe') return this.#describe(request, signal)
    const { id = '', change = {} } = request
    const server = await this.#project.server(id, JUST_READ_MS, signal)
    if (server === null) throw new DriverError('failed', `the project of HCLOUD_TOKEN has no server with the id ${id}`)
    if (verb === 'stop') return this.#stop(server, signal)
    if (verb === 'resize') return this.#resize(server, change, signal)
    return server.status === 'running' ? {} : { operation: await this.#project.begin(server, 'poweron', {}, signal) }
  }

  async #describe({ id, change, operation }: DriverRequest, signal: AbortSignal): Promise<ProgramAnswer> {
    if (id === undefined)
      return { machines: (await this.#project.servers(signal)).map((one) => describeServer(one, null)) }
    if (change) return this.#describeChange(id, change, signal)
    const seen = await this.#polls.read(id, operation, signal)
    if (seen === null) return { machines: [] }
    const { server, action } = seen
    const operationError = action?.error && new HetznerError(`the action ${action.command}`, action.error, 'failed')
    return { machines: [describeServer(server, action)], operationError }
  }

  async #describeChange(id: string, change: ProgramChange, signal: AbortSignal): Promise<ProgramAnswer> {
    const server = await this.#project.server(id, JUST_LISTED_MS, signal)
    if (server === null) return { machines: [] }
    // Assessments take turns, so that only the first one sends requests.
    const assessment = this.#lastAssessment.then(() => assess(this.#project, server, change, signal))
    this.#lastAssessment = assessment.catch(() => undefined)
    return { machines: [{ ...describeServer(server, null), ...(await assessment) }] }
  }

  async #stop(server: Server, signal: AbortSignal): Promise<ProgramAnswer> {
    if (server.status === 'off') return {}
    const whyNot = whyNoRestart(server)
    if (whyNot !== null) throw new DriverError('failed', whyNot)
    if (this.#api.requestsLeft < REQUESTS_FOR_A_STOP)
      throw new DriverError(
        'notNow',
        `Hetzner's rate limit leaves fewer than ${REQUESTS_FOR_A_STOP} requests to bring the node back`,
      )
    return { operation: await this.#project.begin(server, 'shutdown', {}, signal) }
  }

  /** Hetzner starts the server at the end of this action. */
  async #resize(server: Server, { offering }: ProgramChange, signal: AbortSignal): Promise<ProgramAnswer> {
    if (offering === undefined || offering === server.server_type.name) return {}
    const fields = { server_type: offering, upgrade_disk: false }
    return { operation: await this.#project.begin(server, 'change_type', fields, signal) }
  }
}
