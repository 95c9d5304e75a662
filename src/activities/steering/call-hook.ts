import { failure, notYet } from '../../api/failures.ts'
import type { HookCall } from '../../api/steering.ts'
import type { Endpoints, WebhookAnswer } from '../../ports/endpoints.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import type { Attempt } from '../run/attempt.ts'
import { pause } from '../run/wait.ts'

const LONGEST_PAUSE_SECONDS = 30

/** Repeats the call, with the same id, until the hook agrees or refuses. */
export async function callHook(endpoints: Endpoints, call: HookCall, attempt: Attempt): Promise<void> {
  const { hook, endpoint, id, data, limitSeconds } = call
  const what = `could not complete hooks.${hook} for ${data.node}`
  const asAnswer = (error: unknown): WebhookAnswer => {
    if (!(error instanceof PortError)) throw error
    const { message, onlyHere, retryAfterSeconds } = error
    // Another worker may know the endpoint.
    if (onlyHere) throw notYet('HookFailed', `${what}: ${message}`, null)
    if (!isTemporary(error)) throw failure('HookFailed', `${what}: ${message}`)
    return { kind: 'notYet', why: message, retryAfterSeconds }
  }
  for (let calls = 0; ; calls++) {
    attempt.mayStillAct()
    const message = { id, type: `node.${hook}`, data }
    const answer = await endpoints.post(endpoint, message, attempt.signal).catch(asAnswer)
    if (answer.kind === 'done') return
    const why = answer.why ?? `endpoint ${endpoint} answers "not yet"`
    const leftMs = limitSeconds * 1000 - attempt.sinceScheduledMs()
    if (leftMs <= 0)
      throw failure('HookFailed', `${what} within ${limitSeconds} s: ${why}. Check the hook, or increase hooks.timeout`)
    await attempt.waitsFor([`hooks.${hook}, for at most ${limitSeconds} s: ${why}`])
    const seconds = answer.retryAfterSeconds ?? Math.min(2 ** calls, LONGEST_PAUSE_SECONDS)
    await pause(Math.min(seconds * 1000, leftMs), attempt.signal)
  }
}
