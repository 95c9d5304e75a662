import { rolloutSchema } from './schema.ts'

/** What the defaults leave for the preflight. */
const PREFLIGHT_SECONDS = 300

const times = rolloutSchema.pick({ drain: true, changeReserve: true, batchTimeout: true }).strip()

/** Adds `batchTimeout` to a request if its default is too short for the drain. */
export function withBatchTimeout(request: unknown): unknown {
  const { data } = times.safeParse(request)
  if (data === undefined || Object(request).batchTimeout !== undefined) return request
  const least = data.drain.timeout + data.changeReserve
  return least <= data.batchTimeout ? request : { ...Object(request), batchTimeout: least + PREFLIGHT_SECONDS }
}
