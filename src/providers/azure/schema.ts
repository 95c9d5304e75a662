import { z } from 'zod'
import { PortError } from '../../ports/errors.ts'

export const text = z.string().nullish()
export const texts = z.array(z.string()).nullish()
export const reference = z.object({ id: text }).nullish()

/** The fields that noderoll uses of every Azure resource. */
export const resource = {
  id: z.string(),
  name: z.string(),
  location: z.string(),
  tags: z.record(z.string(), z.string()).nullish(),
  provisioningState: text,
}

/** The instance view of a machine contains its power state. */
export const instanceView = z
  .object({ hyperVGeneration: text, statuses: z.array(z.object({ code: text, message: text })).nullish() })
  .nullish()

const restriction = z.object({
  type: text,
  reasonCode: text,
  restrictionInfo: z.object({ locations: texts, zones: texts }).nullish(),
})

export const skuAnswer = z.object({
  name: z.string(),
  resourceType: z.string(),
  family: text,
  locationInfo: z.array(z.object({ location: text, zones: texts })).nullish(),
  capabilities: z.array(z.object({ name: text, value: text })).nullish(),
  restrictions: z.array(restriction).nullish(),
})

export const usageAnswer = z.object({
  currentValue: z.number(),
  limit: z.number(),
  name: z.object({ value: text }),
})

const problem = z.object({ code: text, message: text })

export const errorAnswer = z.object({
  error: problem.extend({ details: z.array(problem).nullish().catch(null) }).nullish(),
})

/** The operation is still running unless its status is `Succeeded`, `Failed` or `Canceled`. */
export const operationAnswer = errorAnswer.extend({ status: z.string() })

/** Checks a response from Azure against a schema. Throws a `PortError` that contains the first invalid field. */
export function understood<T>(what: string, schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  const field = `${issue?.path.join('.')}: ${issue?.message}`
  throw new PortError('refused', `the Azure request "${what}" returned an invalid field: ${field}`)
}

export function json(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
