import type { Project } from './project.ts'
import type { Action, Server } from './replies.ts'

const SHORTEST_PAUSE_MS = 2_000
const LONGEST_PAUSE_MS = 15_000

interface Seen {
  readonly server: Server
  readonly action: Action | null
}

interface Wait extends Seen {
  readonly beganAt: number
  readonly nextPollAt: number
}

/**
 * noderoll asks for a changing server each second, and a change takes minutes. So the driver repeats its last answer
 * between two polls. It repeats only answers that make noderoll wait.
 */
export class Polls {
  readonly #project: Project
  readonly #waits = new Map<string, Wait>()

  constructor(project: Project) {
    this.#project = project
  }

  async read(id: string, actionId: string | undefined, signal: AbortSignal): Promise<Seen | null> {
    const key = `${id} ${actionId}`
    const now = performance.now()
    const wait = this.#waits.get(key)
    if (wait && now < wait.nextPollAt) return wait
    const seen = await this.#poll(id, actionId, wait, signal)
    const beganAt = wait?.beganAt ?? now
    const pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(SHORTEST_PAUSE_MS, (now - beganAt) / 2))
    if (seen && isChanging(seen)) this.#waits.set(key, { ...seen, beganAt, nextPollAt: now + pauseMs })
    else this.#waits.delete(key)
    return seen
  }

  /** Follows the action until its end, and then the server. */
  async #poll(
    id: string,
    actionId: string | undefined,
    last: Seen | undefined,
    signal: AbortSignal,
  ): Promise<Seen | null> {
    const hasEnded = last !== undefined && last.action?.status !== 'running'
    const action = actionId && !hasEnded ? await this.#project.action(actionId, signal) : (last?.action ?? null)
    const server = last && action?.status === 'running' ? last.server : await this.#project.server(id, 0, signal)
    return server && { server, action }
  }
}

function isChanging({ server: { status, locked }, action }: Seen): boolean {
  const isSettled = !locked && (status === 'running' || status === 'off')
  // This action only presses the power button, so it ends before the guest has shut down.
  const awaitsGuest = action?.command === 'shutdown_server' && status === 'running'
  return !isSettled || awaitsGuest || action?.status === 'running'
}
