import { type Batch, batchNodeName } from '../model/batch.ts'
import { DRAIN_POOL } from '../model/node-drain.ts'
import type { Stage, SteeringPolicy } from '../model/steering-policy.ts'
import type { PoolPosition, SteeringState } from '../model/steering-state.ts'

/** Follows the last stage of the spec. */
const REST: Stage = { nodes: null, soakSeconds: 0, approval: null, ignoresWindows: false }
const REMEMBERED_DURATIONS = 9

export function stagesOf(policy: SteeringPolicy, pool: string): readonly Stage[] {
  return policy.stagesOfPools[pool] ?? policy.stages
}

export function stageAt(policy: SteeringPolicy, pool: string, index: number): Stage {
  return stagesOf(policy, pool)[index] ?? REST
}

export function positionIn(state: SteeringState, pool: string, machines = 0): PoolPosition {
  return state.pools[pool] ?? { index: 0, done: 0, soaked: 0, machines, isApproved: false }
}

export function currentStage(policy: SteeringPolicy, state: SteeringState, pool: string): Stage {
  return stageAt(policy, pool, positionIn(state, pool).index)
}

export function sizeOf({ nodes }: Stage, machines: number): number {
  if (nodes === null) return Number.POSITIVE_INFINITY
  return 'count' in nodes ? nodes.count : Math.max(1, Math.ceil((machines * nodes.percent) / 100))
}

/** Returns how many nodes of the current stage are not done yet. */
export function leftInStage(policy: SteeringPolicy, state: SteeringState, pool: string): number {
  const { done, machines } = positionIn(state, pool)
  return sizeOf(currentStage(policy, state, pool), machines) - done
}

/** Returns the index of the last stage with an approval that a pool has not got, from this position on. */
export function lastApprovalOf(
  stages: readonly Stage[],
  at: Pick<PoolPosition, 'index' | 'isApproved'>,
): number | null {
  const last = stages.findLastIndex(({ approval }) => approval !== null)
  return last > at.index || (last === at.index && !at.isApproved) ? last : null
}

export function sayStage(state: SteeringState, pool: string): string {
  return pool === DRAIN_POOL ? 'the move' : `stage ${positionIn(state, pool).index + 1} of pool ${pool}`
}

export function withPosition(state: SteeringState, pool: string, changes: Partial<PoolPosition>): SteeringState {
  return { ...state, pools: { ...state.pools, [pool]: { ...positionIn(state, pool), ...changes } } }
}

export function withNodeDone(state: SteeringState, pool: string, seconds: number): SteeringState {
  const latest = [...(state.measuredSeconds[pool] ?? []), Math.ceil(seconds)].slice(-REMEMBERED_DURATIONS)
  const counted = withPosition(state, pool, { done: positionIn(state, pool).done + 1 })
  return { ...counted, hasChanged: true, gatesDueMs: 0, measuredSeconds: { ...state.measuredSeconds, [pool]: latest } }
}

export function isUnsoaked(state: SteeringState, pool: string): boolean {
  const { done, soaked } = positionIn(state, pool)
  return done > soaked
}

/** Begins the next soak: that of a full stage, or of a pool for which `hasNoNextNode` is true. */
export function withStagesEnded(
  policy: SteeringPolicy,
  state: SteeringState,
  hasNoNextNode: (pool: string) => boolean,
): SteeringState {
  return Object.keys(state.pools).reduce((now, pool) => {
    const hasEnded = leftInStage(policy, now, pool) <= 0 || (isUnsoaked(now, pool) && hasNoNextNode(pool))
    if (now.soak !== null || !hasEnded) return now
    const seconds = isUnsoaked(now, pool) ? currentStage(policy, now, pool).soakSeconds : 0
    return seconds === 0 ? withSoakPassed(policy, now, pool) : withSoak(now, pool, seconds)
  }, state)
}

export function withSoak(state: SteeringState, pool: string, seconds: number): SteeringState {
  const leftMs = seconds * 1000
  const unchecked = { checkedAtMs: null, unknown: [], harmed: [], sawPods: false, failure: null }
  return { ...state, soak: { pool, leftMs, ...unchecked, donors: { tried: [], next: null } } }
}

/** A stage that is not full stays the current one, because noderoll may come back to its pool. */
export function withSoakPassed(policy: SteeringPolicy, state: SteeringState, pool: string): SteeringState {
  const { index, done } = positionIn(state, pool)
  const isFull = leftInStage(policy, state, pool) <= 0
  const next = isFull ? { index: index + 1, done: 0, soaked: 0, isApproved: false } : { soaked: done }
  return withPosition({ ...state, soak: null }, pool, next)
}

export function firstNodesOf(batch: Batch, count: number): Batch {
  const kept = batch.nodes.slice(0, count)
  const names = kept.map(batchNodeName)
  const nodes = kept.map((node) =>
    node.besides === undefined ? node : { ...node, besides: node.besides.filter((name) => names.includes(name)) },
  )
  return { ...batch, nodes }
}
