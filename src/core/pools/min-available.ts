import type { MaxUnavailable, PoolLimits } from '../model/pool.ts'
import type { Problem } from '../model/problem.ts'
import { counted } from '../text/lists.ts'
import { countOf, sayLimit } from './budget.ts'

/** Converts `minAvailable` to `maxUnavailable` for a pool of this size. Rounds a percentage of available nodes up. */
export function allowedByMinAvailable(limits: PoolLimits | undefined, machines: number): MaxUnavailable | undefined {
  if (limits?.minAvailable === undefined) return undefined
  return { count: Math.max(0, machines - countOf(limits.minAvailable, machines, Math.ceil)) }
}

/** Refuses a `minAvailable` that noderoll cannot keep. `down`: how many nodes each change takes out of service. */
export function minAvailableProblems(
  { name, limits }: { readonly name: string; readonly limits?: PoolLimits | undefined },
  machines: number,
  down: 0 | 1,
): Problem[] {
  const least = limits?.minAvailable
  if (least === undefined || machines === 0 || countOf(least, machines, Math.ceil) <= machines - down) return []
  const what = `is ${sayLimit(least)}, but the pool has ${counted(machines, 'node')}${down ? ', and noderoll must take one out of service' : ''}`
  return [{ where: `pools.${name}.minAvailable`, what, fix: `write at most ${machines - down}, or add nodes first` }]
}
