import { z } from 'zod'
import { ENDPOINT_NAME } from '../core/access/endpoints.ts'
import { EVENTS, type Subscription } from '../core/model/subscription.ts'
import { duration } from './fields.ts'

const BLOCKED_AFTER_SECONDS = 600

const endpoint = z.string().regex(ENDPOINT_NAME, "must be a name from namedEndpoints in the worker's access file")

const subscription = z.strictObject({
  endpoint: endpoint.describe("name of a Slack or webhook endpoint in the worker's access file"),
  events: z.array(z.enum(EVENTS)).min(1).optional().describe('the events to send. Default: all'),
  blockedAfter: duration(1)
    .prefault(BLOCKED_AFTER_SECONDS)
    .describe('the rollout counts as blocked if one step or one unplanned wait takes this long'),
})

const ENTRY = `must be the name of an endpoint, or an object with endpoint, blockedAfter and events (${EVENTS.join(', ')})`

export const notifyField = z
  .array(z.union([endpoint, subscription], ENTRY))
  .max(10, 'must have at most 10 entries')
  .transform((entries, context): Subscription[] => {
    const full = entries.map((entry) =>
      typeof entry === 'string' ? { endpoint: entry, events: EVENTS, blockedAfter: BLOCKED_AFTER_SECONDS } : entry,
    )
    if (new Set(full.map((entry) => entry.endpoint)).size < full.length)
      context.addIssue({ code: 'custom', message: 'must name each endpoint only once' })
    return full.map(({ endpoint, events = EVENTS, blockedAfter }) => ({
      endpoint,
      events,
      blockedAfterSeconds: blockedAfter,
    }))
  })
  .describe('the endpoints that receive notifications: a name, or an object to choose the events')
