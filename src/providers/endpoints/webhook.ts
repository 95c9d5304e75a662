import { z } from 'zod'
import { asForeign } from '../../core/text/commands-in-text.ts'
import { printableLine } from '../../core/text/printable.ts'
import type { WebhookAnswer, WebhookMessage } from '../../ports/endpoints.ts'
import { mustSucceed, type Post, type Reply } from './request.ts'
import type { Resolved } from './resolve.ts'

const ACCEPTED = 202
const LONGEST_REASON = 300

const withReason = z.object({ reason: z.string().min(1) })

/** Each attempt needs a new signature, because receivers reject one that is older than five minutes. */
export function signedPost({ name, signer }: Resolved, { id, type, timestamp, data }: WebhookMessage): Post {
  if (signer === null) throw new Error(`endpoint ${name} has no secret`)
  const now = new Date()
  const body = JSON.stringify({ type, timestamp: timestamp ?? now.toISOString(), data })
  const headers = {
    'content-type': 'application/json',
    'webhook-id': id,
    'webhook-timestamp': String(Math.floor(now.getTime() / 1000)),
    'webhook-signature': signer.sign(id, now, body),
  }
  return { headers, body }
}

export function webhookAnswer(name: string, reply: Reply): WebhookAnswer {
  const reason = withReason.safeParse(reply.json).data?.reason
  const why = reason === undefined ? null : asForeign(printableLine(reason.slice(0, LONGEST_REASON)))
  mustSucceed(name, reply, why)
  const { status, retryAfterSeconds } = reply
  return status === ACCEPTED ? { kind: 'notYet', why, retryAfterSeconds } : { kind: 'done' }
}
