import type { NodeTimes } from '../choice/node-times.ts'
import type { FleetView, Position } from '../model/batch.ts'
import type { Hold } from '../model/hold.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { SteeringState } from '../model/steering-state.ts'
import { unavailableClamp } from '../pools/budget.ts'
import { estimateEndMs, type PoolWork } from './estimate.ts'

interface Running {
  readonly plan: { readonly order: readonly Pick<PoolWork, 'pool' | 'atOnce'>[] } | null
  readonly view: FleetView
  readonly position: Position
  readonly hold: Hold | null
  readonly steering: SteeringState
  /** Only with slow start. */
  readonly finished?: NodeTimes | undefined
}

/** Estimates the end of a running rollout. Returns null during a hold of unknown length. */
export function expectedSteeredEnd(policy: SteeringPolicy, rollout: Running, nowMs: number): string | null {
  const { plan, view, position, hold, steering, finished } = rollout
  if (plan === null || view.counts.length === 0 || hold?.kind === 'approval' || hold?.until === null) return null
  const atOnce = new Map(plan.order.map((group) => [group.pool, group.atOnce]))
  const leftOut = [...view.skipped, ...view.quarantined]
  const works = [...atOnce].flatMap(([pool, planned]): PoolWork[] => {
    const { machines = 0, outOfDate = 0, unselected = 0, rolled } = view.counts.find((one) => one.pool === pool) ?? {}
    const limit = position.maxUnavailable[pool]
    const nodes = Math.max(0, outOfDate - unselected - leftOut.filter((one) => one.pool === pool).length)
    const work = { pool, machines, nodes, atOnce: limit ? unavailableClamp(limit, machines, pool).count : planned }
    return rolled === false ? [] : [{ ...work, slowAfter: finished && (finished[pool]?.nodes ?? 0) }]
  })
  const endMs = estimateEndMs(policy, steering, works, nowMs)
  return endMs === null ? null : new Date(endMs).toISOString()
}
