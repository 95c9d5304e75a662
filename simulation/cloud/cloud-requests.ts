import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Unsubscribe } from '../changes.ts'
import { jsonBody, sendJson } from '../local-server.ts'
import { type Answer, answerCall } from './cloud-answers.ts'
import { type CloudCall, parseCall } from './cloud-calls.ts'
import type { CloudOperations } from './cloud-operations.ts'
import type { CloudState } from './cloud-state.ts'
import { type FaultEffect, type FaultList, matches, type RequestMatch } from './faults.ts'
import type { LoggedRequest, RequestLog } from './request-log.ts'

export type RequestHook = (request: LoggedRequest) => void | Promise<void>

interface Hook {
  readonly match: RequestMatch
  readonly hook: RequestHook
  readonly at: 'arrival' | 'answer'
}

/** Processes each request in this order: log entry, `arrival` hooks, faults, cloud rules, `answer` hooks, response. */
export class CloudRequests {
  readonly #state: CloudState
  readonly #operations: CloudOperations
  readonly #faults: FaultList
  readonly #log: RequestLog
  readonly #hooks = new Set<Hook>()

  constructor(state: CloudState, operations: CloudOperations, faults: FaultList, log: RequestLog) {
    this.#state = state
    this.#operations = operations
    this.#faults = faults
    this.#log = log
  }

  addHook(match: RequestMatch, hook: RequestHook, at: 'arrival' | 'answer'): Unsubscribe {
    const entry = { match, hook, at }
    this.#hooks.add(entry)
    return () => void this.#hooks.delete(entry)
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const method = request.method ?? 'GET'
    const path = new URL(request.url ?? '/', 'http://cloud').pathname
    const body = await jsonBody(request)
    const call = parseCall(method, path, body)
    const client = request.headers['x-client']
    const entry = this.#log.arrived({
      method,
      path,
      call: call.call,
      ...this.#subject(call),
      body: body ?? null,
      client: typeof client === 'string' ? client : null,
    })
    await this.#runHooks('arrival', entry)
    const fault = this.#faults.take(entry)
    if (fault?.kind === 'blackHole') return this.#log.answered(entry, 'none', null)
    const answer =
      fault?.kind === 'status'
        ? faultAnswer(fault)
        : answerCall(this.#state, this.#operations, call, fault, () => this.#log.tookEffect(entry))
    await this.#runHooks('answer', entry)
    if (answer === null || fault?.kind === 'answerLost') {
      this.#log.answered(entry, 'lost', null)
      response.socket?.destroy()
      return
    }
    sendJson(response, answer.status, answer.body, answer.headers)
    this.#log.answered(entry, 'sent', answer.status)
  }

  async #runHooks(at: 'arrival' | 'answer', entry: LoggedRequest): Promise<void> {
    for (const { match, hook, at: when } of [...this.#hooks]) {
      if (when === at && matches(match, entry)) await hook(entry)
    }
  }

  /**
   * Returns the machine and the offering that a call refers to. Faults and hooks can use these values to select
   * requests.
   */
  #subject(call: CloudCall): Pick<LoggedRequest, 'machine' | 'machineId' | 'offering'> {
    const id =
      'machine' in call ? call.machine : 'operation' in call ? this.#state.operations[call.operation]?.machine : null
    const machine = this.#state.machines[id ?? '']
    const asked = 'act' in call && call.act.kind === 'setOffering' ? call.act.offering : null
    return {
      machine: machine?.name ?? null,
      machineId: machine?.id ?? null,
      offering: asked ?? machine?.offering ?? null,
    }
  }
}

function faultAnswer(fault: FaultEffect & { kind: 'status' }): Answer {
  const { status, code = `Scripted${status}`, message = 'a scripted fault', retryAfterSeconds } = fault
  const headers = retryAfterSeconds === undefined ? {} : { 'retry-after': String(retryAfterSeconds) }
  return { status, body: { code, message }, headers }
}
