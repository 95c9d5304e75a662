import type { Settling } from '../change/inheritance.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { SteeringState } from '../model/steering-state.ts'
import type { PoolWork } from './estimate.ts'
import type { PlannedStage, Schedule } from './schedule.ts'
import { currentStage, isUnsoaked, positionIn } from './stages.ts'

/** Returns the pools that have no node left, but still their soak. */
export function onlySoaking(policy: SteeringPolicy, state: SteeringState, works: readonly PoolWork[]): PoolWork[] {
  return Object.entries(state.pools)
    .filter(([pool]) => isUnsoaked(state, pool) && currentStage(policy, state, pool).soakSeconds > 0)
    .filter(([pool]) => !works.some((work) => work.pool === pool))
    .map(([pool, { machines }]) => ({ pool, machines, nodes: 0, atOnce: 1 }))
}

/** A retry first repeats each soak that has failed, whatever the stages of its spec say. */
export function withOwedSoaks(schedule: Schedule, state: SteeringState, owed: Settling['soaks']): Schedule {
  const pools = new Map(schedule.pools.map(({ pool, stages }) => [pool, stages]))
  for (const { pool, seconds } of owed) {
    const stages = pools.get(pool) ?? []
    const soak: PlannedStage = {
      number: positionIn(state, pool).index + 1,
      nodes: 0,
      needsApproval: false,
      soakSeconds: Math.max(seconds, stages[0]?.soakSeconds ?? 0),
      ignoresWindows: stages[0]?.ignoresWindows ?? false,
    }
    pools.set(pool, [soak, ...stages.slice(stages[0]?.nodes === 0 ? 1 : 0)])
  }
  return { ...schedule, pools: [...pools].map(([pool, stages]) => ({ pool, stages })) }
}

export function soakSecondsOf({ pools }: Schedule): number {
  return pools.flatMap(({ stages }) => stages).reduce((sum, { soakSeconds }) => sum + soakSeconds, 0)
}
