import { z } from 'zod'
import type { LabelSelector } from '../../../core/model/pods.ts'

export const EXPRESSIONS = z
  .array(z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).nullish() }))
  .nullish()
export const SELECTOR = z.object({
  matchLabels: z.record(z.string(), z.string()).nullish(),
  matchExpressions: EXPRESSIONS,
})

export function labelSelector({ matchLabels, matchExpressions }: z.infer<typeof SELECTOR>): LabelSelector {
  return {
    matchLabels: matchLabels ?? {},
    matchExpressions: (matchExpressions ?? []).map((one) => ({ ...one, values: one.values ?? [] })),
  }
}

export function selectorText({ matchLabels, matchExpressions }: LabelSelector): string {
  const expressions = matchExpressions.map(({ key, operator, values }) => {
    if (operator === 'Exists') return key
    return operator === 'DoesNotExist' ? `!${key}` : `${key} ${operator.toLowerCase()} (${values.join(',')})`
  })
  return [...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`), ...expressions].join(',')
}
