import type { PooledMachine } from '../model/member.ts'
import type { MaxUnavailable, PoolLimits } from '../model/pool.ts'
import type { EffectivePool } from './settings.ts'

/** Gives all worker pools the limit of this one rollout, also the pools that its spec does not name. */
export function withWorkerLimit(
  pools: readonly EffectivePool[],
  members: readonly PooledMachine[],
  limit: MaxUnavailable | undefined,
): readonly EffectivePool[] {
  if (limit === undefined) return pools
  return pools.map((pool) => {
    if (pool.type !== 'worker') return pool
    const hasHosts = members.some((member) => member.pool === pool.name && member.machine.host !== undefined)
    if (hasHosts) return { ...pool, hostLimit: limit }
    return { ...pool, maxUnavailable: limit, limits: overLimits(pool.limits, limit) }
  })
}

/** The limit replaces `maxUnavailable` and `minAvailable`, but not `maxSurge`. */
export function overLimits(limits: PoolLimits | undefined, maxUnavailable: MaxUnavailable): PoolLimits {
  return { ...(limits?.maxSurge && { maxSurge: limits.maxSurge }), maxUnavailable }
}
