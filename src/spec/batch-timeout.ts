import { rolloutSchema } from './schema.ts'

/** What the defaults leave for the preflight. */
const PREFLIGHT_SECONDS = 300

const times = rolloutSchema.pick({ drain: true, changeReserve: true, batchTimeout: true }).strip()

/**
 * Lengthens a `batchTimeout` that is too short for the drain, so that the advice to increase `drain.timeout` needs no
 * second change. A written one gives way only to a written `drain.timeout`.
 */
export function withBatchTimeout(request: unknown): unknown {
  const { data } = times.safeParse(request)
  const { batchTimeout, drain } = Object(request)
  if (data === undefined || (batchTimeout !== undefined && drain?.timeout === undefined)) return request
  const least = data.drain.timeout + data.changeReserve
  return least <= data.batchTimeout ? request : { ...Object(request), batchTimeout: least + PREFLIGHT_SECONDS }
}
