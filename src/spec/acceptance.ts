import { z } from 'zod'
import type { Acceptance } from '../core/model/change.ts'
import { type Parsed, read } from './read.ts'
import { targetInSchema } from './schema.ts'

const text = (longest: number): z.ZodString => z.string().trim().min(1).max(longest)

/** The input of the workflow `acceptFailure`. Of `spec`, it reads only how noderoll reaches the cluster. */
const acceptSchema = z.strictObject({ spec: targetInSchema, id: text(64), by: text(200), reason: text(500) })

/** People paste the printed command, which has this form. Its placeholders would tell an auditor nothing. */
const printedSchema = acceptSchema.extend({
  by: acceptSchema.shape.by.refine((by) => by !== 'NAME', 'is a placeholder; write your name'),
  reason: acceptSchema.shape.reason.refine((reason) => reason !== 'TEXT', 'is a placeholder; write your reason'),
})

export type AcceptRequest = z.input<typeof acceptSchema>

/** Also takes a spec that has `id`, `by` and `reason` beside its own fields. */
export function parseAcceptance(
  written: unknown,
): Parsed<Pick<Acceptance, 'id' | 'by' | 'reason'> & { spec: unknown }> {
  const { id, by, reason, ...spec }: Record<string, unknown> = Object(written)
  const request = 'cluster' in spec && !('spec' in spec) ? { spec, id, by, reason } : written
  const parsed = read(request === written ? acceptSchema : printedSchema, request)
  return parsed.ok ? { ok: true, value: { ...parsed.value, spec: (request as AcceptRequest).spec } } : parsed
}
