import type { PlanReport } from '../../api/activities.ts'
import { counted, sayNames } from '../../core/text/lists.ts'

/** An account names the nodes in no pool itself. */
export function scopeLines({ scope, account }: Pick<PlanReport, 'scope' | 'account'>): string[] {
  if (scope === undefined) return []
  const { count, names } = scope.outside
  return [
    ...Object.entries(scope.storedSelectors).map(([pool, text]) => `stored selector of ${pool}: ${text}`),
    ...(count === 0 || account !== undefined
      ? []
      : [`${counted(count, 'node')} in no pool: ${sayNames(names, 10, count)}`]),
  ]
}
