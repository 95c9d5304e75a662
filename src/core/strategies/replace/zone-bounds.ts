import { safeSurge, spreadsOf } from '../../groups/zone-spread.ts'
import type { Position } from '../../model/batch.ts'
import type { Fleet } from '../../pools/budget.ts'
import type { SurgeBounds } from './surge-bounds.ts'

/** Lowers the surge of a pool until its spares can leave no zone empty (VMSS-15). */
export function withinZones(asked: SurgeBounds, fleet: Fleet, position: Position, pool: string): SurgeBounds {
  const safe = safeSurge(spreadsOf(fleet, pool), asked.surge)
  // The start refuses such a spec, except for a repair. A rollout that has begun with it must be able to finish.
  const needsSpare = asked.unavailable === 0 && position.maxUnavailable[pool] === undefined
  const promised = fleet.running?.filter(({ surge }) => surge).length ?? 0
  const surge = Math.max(safe, promised, needsSpare ? 1 : 0)
  return surge < asked.surge ? { ...asked, surge, askedSurge: asked.surge } : asked
}

export function sayLoweredSurge({ surge, askedSurge }: SurgeBounds): string | null {
  if (askedSurge === undefined) return null
  return `noderoll uses maxSurge ${surge} instead of ${askedSurge}, because more spares could leave a zone without a node`
}
