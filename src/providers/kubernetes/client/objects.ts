import { z } from 'zod'
import { PortError } from '../../../ports/errors.ts'
import type { KubernetesApi } from './api.ts'
import type { Answer, Call } from './call.ts'
import { answerError, oneLine } from './errors.ts'

const PAGE = '500'
/** How many times a list may start again from the first page, if the list expires on the API server. */
const RESTARTS = 2
/** noderoll never reads them, and they take half the time to parse a list of pods. They contain no further array. */
const MANAGED_FIELDS = /,"managedFields":\[[^"[\]]*(?:"[^"\\]*(?:\\.[^"\\]*)*"[^"[\]]*)*\]/g

/** The `metadata` fields that noderoll reads. Most are optional, because the API server omits empty fields. */
export const METADATA = z.object({
  name: z.string(),
  namespace: z.string().nullish(),
  uid: z.string().nullish(),
  resourceVersion: z.string().nullish(),
  labels: z.record(z.string(), z.string()).nullish(),
  annotations: z.record(z.string(), z.string()).nullish(),
})

const LIST = z.object({
  metadata: z.object({ continue: z.string().nullish(), resourceVersion: z.string().nullish() }).nullish(),
  items: z.array(z.unknown()).nullish(),
})

/** Returns the object from a response with status 200 or 201. Throws `PortError` for any other response. */
export function objectIn<T>(answer: Answer, schema: z.ZodType<T>, doing: string): T {
  if (answer.code !== 200 && answer.code !== 201) throw answerError(answer, doing)
  let value: unknown
  try {
    value = JSON.parse(answer.text.replace(MANAGED_FIELDS, ''))
  } catch {
    throw new PortError('unreachable', `could not ${doing}: the response of ${answer.server} is not JSON`)
  }
  return understood(value, schema, doing)
}

/** Throws a `PortError` of kind `refused` if the data from the API server does not match `schema`. */
export function understood<T>(value: unknown, schema: z.ZodType<T>, doing: string): T {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const issue = parsed.error.issues[0]
  const name = METADATA.pick({ name: true }).safeParse((value as { metadata?: unknown })?.metadata).data?.name
  const whose = name === undefined ? 'the response' : `the response for ${name}`
  const field = issue?.path.join('.') || 'the top level'
  const why = `${whose} is invalid at ${field}: ${oneLine(issue?.message ?? '')}`
  throw new PortError('refused', `could not ${doing}: ${why}`)
}

/** Reads one object. Throws a `PortError` of the kind `notFound` if the object does not exist. */
export async function get<T>(api: KubernetesApi, call: Call, schema: z.ZodType<T>, signal: AbortSignal) {
  return objectIn(await api.call(call, signal), schema, call.doing)
}

/** Reads one object. Returns null if it does not exist. Throws if a 404 is from another server, such as a proxy. */
export async function find<T>(api: KubernetesApi, call: Call, schema: z.ZodType<T>, signal: AbortSignal) {
  const answer = await api.call(call, signal)
  return answer.code === 404 && answer.status !== null ? null : objectIn(answer, schema, call.doing)
}

export interface Listed<T> {
  readonly items: T[]
  /** The resource version of the whole list, from which a watch can continue. Null if the server returned none. */
  readonly resourceVersion: string | null
  /** The server's time when it sent the response; null if the response does not contain it. */
  readonly dateMs: number | null
}

/** Lists all objects. With a `resourceVersion` in `query`, the API server can answer from an outdated cache. */
export async function list<T>(
  api: KubernetesApi,
  call: Call,
  read: (item: unknown) => T,
  signal: AbortSignal,
): Promise<Listed<T>> {
  let listed: Listed<T> = { items: [], resourceVersion: null, dateMs: null }
  for await (const { items, isFirst, resourceVersion, dateMs } of pagesOf(api, call, signal)) {
    listed = { items: isFirst ? [] : listed.items, resourceVersion, dateMs }
    // Convert each page as soon as it arrives, because the full objects need about a hundred times more memory.
    for (const item of items) listed.items.push(read(item))
  }
  return listed
}

/** If the list expires on the API server, it begins again with a first page. `inspect` can refuse an answer. */
export async function* pagesOf(
  api: KubernetesApi,
  call: Call,
  signal: AbortSignal,
  inspect?: (answer: Answer) => void,
): AsyncGenerator<Listed<unknown> & Readonly<Record<'isFirst' | 'isLast', boolean>>> {
  let next: string | null | undefined
  for (let restarts = 0; ;) {
    const query = { ...call.query, limit: PAGE, ...(next ? { continue: next } : {}) }
    const answer = await api.call({ ...call, query }, signal)
    if (answer.code === 410 && next && restarts++ < RESTARTS) {
      next = null
      continue
    }
    inspect?.(answer)
    const { items, metadata } = objectIn(answer, LIST, call.doing)
    const place = { isFirst: !next, isLast: !metadata?.continue }
    yield { items: items ?? [], resourceVersion: metadata?.resourceVersion ?? null, dateMs: answer.dateMs, ...place }
    if (place.isLast) return
    next = metadata?.continue
  }
}
