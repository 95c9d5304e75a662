import { z } from 'zod'
import { asForeign } from '../../core/text/commands-in-text.ts'
import { printableLine } from '../../core/text/printable.ts'
import type { Sample } from '../../ports/endpoints.ts'
import { PortError } from '../../ports/errors.ts'
import { mustSucceed, type Post, type Reply } from './request.ts'
import type { Resolved } from './resolve.ts'

const LONGEST_ERROR = 300

const value = z
  .tuple([z.number(), z.string()])
  .transform(([, text]) => Number.parseFloat(text.replace('Inf', 'Infinity')))
// A native histogram has no `value`.
const series = z.object({ metric: z.record(z.string(), z.string()), value: value.default(Number.NaN) })

const failed = z.object({ status: z.literal('error'), error: z.string() })
const succeeded = z.object({
  status: z.literal('success'),
  warnings: z.array(z.string()).nullish(),
  isPartial: z.boolean().nullish(),
  data: z.discriminatedUnion('resultType', [
    z.object({ resultType: z.literal('vector'), result: z.array(series).nullable() }),
    z.object({ resultType: z.literal('scalar'), result: value }),
    z.object({ resultType: z.enum(['matrix', 'string']) }),
  ]),
})

export function queryPost(endpoint: Resolved, query: string, token?: string): Post {
  const url = new URL(endpoint.url)
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/api/v1/query`
  const headers = {
    'content-type': 'application/x-www-form-urlencoded',
    ...(token && { authorization: `Bearer ${token}` }),
  }
  return { url, headers, body: new URLSearchParams({ query }).toString() }
}

export function samplesIn({ name, azureScope }: Resolved, reply: Reply): Sample[] {
  if (azureScope !== null && [401, 403].includes(reply.status)) {
    const fix = "give the worker's Azure identity the role Monitoring Data Reader on this workspace"
    throw new PortError('refused', `endpoint ${name} returned status ${reply.status}; ${fix}`)
  }
  const error = failed.safeParse(reply.json).data?.error
  mustSucceed(name, reply, error === undefined ? null : asForeign(printableLine(error.slice(0, LONGEST_ERROR))))
  const { data, warnings, isPartial } = succeeded.safeParse(reply.json).data ?? {}
  // If a store is down, VictoriaMetrics sets `isPartial`. Prometheus, Thanos and Cortex add a warning, whose text can
  // contain addresses. Mimir returns an error.
  if (isPartial || warnings?.some((warning) => !warning.startsWith('PromQL info')))
    throw new PortError('unreachable', `endpoint ${name} warns that its result may be incomplete; run the query there`)
  switch (data?.resultType) {
    case 'vector':
      return (data.result ?? []).map((one) => ({ labels: one.metric, value: one.value }))
    case 'scalar':
      return [{ labels: {}, value: data.result }]
    case undefined:
      throw new PortError('unreachable', `endpoint ${name} did not respond like Prometheus; check its url`)
    default:
      throw new PortError(
        'refused',
        'the query returns a range or a text; write a query with one number for each series',
      )
  }
}
