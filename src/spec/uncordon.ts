import { z } from 'zod'
import { areFields, withoutFields } from '../core/findings/further-fields.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import { parseRollout } from './parse.ts'
import { type Parsed, read } from './read.ts'
import type { DrainRequest } from './schema.ts'
import { waitTime } from './stages.ts'
import { testPod } from './test-pod.ts'

/** The spec of a drain. `rebootWait` is how long noderoll waits for a reboot to begin. */
export type UncordonRequest = DrainRequest & { readonly rebootWait?: string | number }

const OWN_FIELDS = z.object({
  drainNodes: z.object({}),
  // `shutdown -r` waits for a minute.
  rebootWait: waitTime(0, 1).prefault(90),
  verify: z.object({ testPod }).prefault({}),
})

export function parseUncordon(request: unknown): Parsed<RolloutSpec & { readonly rebootSeconds: number }> {
  const own = read(OWN_FIELDS, request)
  if (!own.ok) return own
  const parsed = parseRollout(areFields(request) ? withoutFields(request, ['rebootWait']) : request)
  if (!parsed.ok) return parsed
  const { rebootWait, verify } = own.value
  const limits = { ...parsed.value.limits, ...(verify.testPod && { testPod: verify.testPod }) }
  return { ok: true, value: { ...parsed.value, limits, rebootSeconds: rebootWait } }
}
