import { type PoolCounts, type Position, START_POSITION } from '../../model/batch.ts'
import type { Member } from '../../model/member.ts'
import type { PoolLimits, PoolSpec } from '../../model/pool.ts'
import type { Problem } from '../../model/problem.ts'
import { countOf, sayLimit } from '../../pools/budget.ts'
import { allowedByMinAvailable, minAvailableProblems } from '../../pools/min-available.ts'

/** The limits of a pool while noderoll replaces its machines (VMSS-02). */
export interface SurgeBounds {
  /** How many machines the pool needs after the rollout. */
  readonly wanted: number
  /** How many machines noderoll may add at the same time. */
  readonly surge: number
  /** Set if the limits allow a larger surge than the zones do. */
  readonly askedSurge?: number
  /** How many nodes noderoll may take out of service before their replacements are Ready. */
  readonly unavailable: number
}

type Pool = Pick<PoolSpec, 'name' | 'limits'>

/** Calculates the limits of a pool. Rounds `maxSurge` up and `maxUnavailable` down. */
export function surgeBounds(pool: Pool, machines: number, position: Position = START_POSITION): SurgeBounds {
  const { maxSurge, maxUnavailable } = limitsOf(pool, machines, position)
  return {
    wanted: machines,
    surge: Math.min(machines, countOf(maxSurge, machines, Math.ceil)),
    unavailable: Math.min(machines, countOf(maxUnavailable, machines, Math.floor)),
  }
}

/** Refuses limits that do not allow noderoll to replace any machine of the pool. */
export function poolProblems(pool: Pool, { length: machines }: readonly Member[]): Problem[] {
  const bounds = surgeBounds(pool, machines)
  if (pool.limits?.minAvailable !== undefined) return minAvailableProblems(pool, machines, bounds.surge > 0 ? 0 : 1)
  if (!allowsNone(bounds)) return []
  const { maxSurge, maxUnavailable } = limitsOf(pool, machines, START_POSITION)
  const of = machines === 1 ? 'the only machine' : `the ${machines} machines`
  const limits = `maxSurge (${sayLimit(maxSurge)}) and maxUnavailable (${sayLimit(maxUnavailable)})`
  const what = `noderoll cannot replace ${of} of the pool, because ${limits} both allow 0 machines. Increase one of them`
  return [{ where: `pools.${pool.name}.maxSurge`, what, fix: 'then start the rollout again' }]
}

/**
 * Returns the surge to try after the provider had no capacity for more machines (VMSS-11): first 1, then 0. Returns
 * null if `maxUnavailable` does not allow a surge of 0. The rollout must then stop.
 */
export function smallerSurge(pool: Pool, position: Position, counts: readonly PoolCounts[]): 0 | 1 | null {
  const machines = counts.find((one) => one.pool === pool.name)?.machines ?? 1
  const bounds = surgeBounds(pool, machines, position)
  if (position.maxSurge?.[pool.name] === undefined && bounds.surge > 1) return 1
  return allowsNone({ ...bounds, surge: 0 }) ? null : 0
}

/** An empty pool needs no replacement, so its limits must not block the rollout of other pools. */
function allowsNone({ wanted, surge, unavailable }: SurgeBounds): boolean {
  return wanted > 0 && surge === 0 && unavailable === 0
}

function limitsOf(
  { name, limits }: Pool,
  machines: number,
  position: Position,
): Required<Omit<PoolLimits, 'minAvailable'>> {
  const count = position.maxSurge?.[name]
  return {
    maxSurge: count === undefined ? (limits?.maxSurge ?? { count: 1 }) : { count },
    maxUnavailable: position.maxUnavailable[name] ??
      limits?.maxUnavailable ??
      allowedByMinAvailable(limits, machines) ?? { count: 0 },
  }
}
