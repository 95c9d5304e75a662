import { setTimeout as sleep } from 'node:timers/promises'
import type { Api } from './api.ts'
import { HetznerError, nullIfNotFound } from './hetzner-error.ts'
import {
  type Action,
  actionReply,
  type OfferedType,
  type Server,
  serverReply,
  serversPage,
  typesPage,
} from './replies.ts'

const ID = /^\d+$/
const TYPES_VALID_MS = 30_000
const FEW_REQUESTS = 1_000
const LIST_PAUSE_MS = 3_000
/** `token_readonly` is the older code. */
const READ_ONLY_CODES: readonly string[] = ['forbidden', 'token_readonly']

/** Has no `poweroff` and no `reset`, which cut the power. */
type Command = 'shutdown' | 'change_type' | 'poweron'

interface Kept<T> {
  readonly value: T
  readonly atMs: number
}

/** The project of the token. It keeps recent replies, because the cluster's controllers share its rate limit. */
export class Project {
  readonly #api: Api
  readonly #servers = new Map<string, Kept<Server>>()
  #types: Kept<readonly OfferedType[]> | undefined
  #isReadOnly: boolean | undefined

  constructor(api: Api) {
    this.#api = api
  }

  async servers(signal: AbortSignal): Promise<Server[]> {
    // A rollout that waits for the cluster asks for a list each second, which is all that a project regains.
    if (this.#api.requestsLeft < FEW_REQUESTS) await sleep(LIST_PAUSE_MS, undefined, { signal })
    const atMs = performance.now()
    const pages = await this.#api.pages('/servers', serversPage, signal)
    this.#servers.clear()
    for (const value of pages.flatMap(({ servers }) => servers)) this.#servers.set(value.id, { value, atMs })
    return [...this.#servers.values()].map(({ value }) => value)
  }

  /** Sends no request if the last read of this server is younger than `validMs`. */
  async server(id: string, validMs: number, signal: AbortSignal): Promise<Server | null> {
    if (!ID.test(id)) return null
    const atMs = performance.now()
    const kept = this.#servers.get(id)
    if (kept && atMs - kept.atMs < validMs) return kept.value
    this.#servers.delete(id)
    const reply = await this.#api.call(`/servers/${id}`, serverReply, signal).catch(nullIfNotFound)
    if (reply) this.#servers.set(id, { value: reply.server, atMs })
    return reply?.server ?? null
  }

  async types(signal: AbortSignal): Promise<readonly OfferedType[]> {
    const atMs = performance.now()
    if (this.#types && atMs - this.#types.atMs < TYPES_VALID_MS) return this.#types.value
    const pages = await this.#api.pages('/server_types', typesPage, signal)
    this.#types = { value: pages.flatMap((page) => page.server_types), atMs }
    return this.#types.value
  }

  async action(id: string, signal: AbortSignal): Promise<Action | null> {
    if (!ID.test(id)) return null
    return (await this.#api.call(`/servers/actions/${id}`, actionReply, signal).catch(nullIfNotFound))?.action ?? null
  }

  /** Returns the id of the action. */
  async begin({ id }: Server, command: Command, fields: object, signal: AbortSignal): Promise<string> {
    this.#servers.delete(id)
    const { action } = await this.#api.call(`/servers/${id}/actions/${command}`, actionReply, signal, fields)
    return String(action.id)
  }

  /** The API does not show the rights of a token. A change without a type cannot succeed, but its error shows them. */
  async isReadOnly({ id }: Server, signal: AbortSignal): Promise<boolean> {
    this.#isReadOnly ??= await this.#api.call(`/servers/${id}/actions/change_type`, actionReply, signal, {}).then(
      () => false,
      (error: unknown) => {
        if (!(error instanceof HetznerError) || error.kind === 'unreachable') throw error
        return READ_ONLY_CODES.includes(error.code)
      },
    )
    return this.#isReadOnly
  }
}
