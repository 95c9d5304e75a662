import type { PoolScope } from '../../core/pools/pool-scope.js'
import { counted, sayNames } from '../../core/progress.js'

/** Older workers report no scope. */
export function scopeLines(scope: PoolScope | undefined): string[] {
  if (scope === undefined) return []
  const { count, names } = scope.outside
  return [
    ...Object.entries(scope.storedSelectors).map(([pool, text]) => `stored selector of ${pool}: ${text}`),
    ...(count === 0 ? [] : [`${counted(count, 'node')} in no pool: ${sayNames(names, 10, count)}`]),
  ]
}
