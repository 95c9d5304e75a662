import type { Problem } from '../core/model/problem.ts'

/** For files and specs. Temporal refuses payloads of twice this size. */
export const MOST_BYTES = 1024 * 1024
const MOST_POOLS = 1000

/** Finds a spec that is too large to check field by field. */
export function sizeProblems(request: unknown): Problem[] {
  const { pools } = Object(request)
  const count = typeof pools === 'object' ? Object.keys(pools ?? {}).length : 0
  if (count > MOST_POOLS) {
    return [{ where: 'pools', what: `has ${count} pools, but the limit is ${MOST_POOLS}`, fix: 'use fewer pools' }]
  }
  if (bytesAsJson(request) <= MOST_BYTES) return []
  return [{ where: 'spec', what: 'is larger than 1 MiB as JSON', fix: 'shorten its lists' }]
}

function bytesAsJson(request: unknown): number {
  try {
    return new TextEncoder().encode(JSON.stringify(request)).length
  } catch {
    // The request contains a cycle or a bigint. The schema refuses both, and names the field.
    return 0
  }
}
