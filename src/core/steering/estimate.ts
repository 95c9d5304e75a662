import { usualSeconds } from '../admission/window.ts'
import { roundsOf } from '../choice/slow-start.ts'
import { settleSecondsOf } from '../model/gate.ts'
import type { Stage, SteeringPolicy } from '../model/steering-policy.ts'
import type { Span, SteeringState } from '../model/steering-state.ts'
import { isUnsoaked, positionIn, sizeOf, stageAt } from './stages.ts'

export interface PoolWork {
  readonly pool: string
  readonly machines: number
  /** How many nodes are not done yet. */
  readonly nodes: number
  readonly atOnce: number
  /** Only with slow start: how many nodes of the pool this rollout has finished. */
  readonly slowAfter?: number | undefined
  /** True if noderoll may drain a node ahead of its turn, to give a canary pods. */
  readonly hasDonors?: boolean
}

export interface StageWork {
  readonly index: number
  readonly stage: Stage
  readonly nodes: number
}

/** Divides the remaining nodes of a pool into its stages. The first stage may have only its soak left. */
export function stagesLeft(policy: SteeringPolicy, state: SteeringState, work: PoolWork): StageWork[] {
  const position = positionIn(state, work.pool, work.machines)
  const stages: StageWork[] = []
  let left = work.nodes
  for (let { index, done } = position; left > 0 || (done > 0 && isUnsoaked(state, work.pool)); index++, done = 0) {
    const stage = stageAt(policy, work.pool, index)
    const nodes = Math.min(left, Math.max(0, sizeOf(stage, position.machines) - done))
    if (nodes > 0 || isUnsoaked(state, work.pool)) stages.push({ index, stage, nodes })
    left -= nodes
  }
  return stages
}

/** Estimates the end with soaks and windows, but without approvals and failing gates. Null if it lies beyond the calendar. */
export function estimateEndMs(
  policy: SteeringPolicy,
  state: SteeringState,
  works: readonly PoolWork[],
  nowMs: number,
): number | null {
  const { soak, calendar } = state
  let atMs = soak === null ? nowMs : Math.max(nowMs, (soak.checkedAtMs ?? nowMs) + soak.leftMs)
  for (const work of works) {
    const nodeMs = (usualSeconds(policy, state, work.pool) + settleSecondsOf(policy.gates)) * 1000
    let { slowAfter } = work
    for (const { stage, nodes } of stagesLeft(policy, state, work)) {
      if (nodes === 0 && soak !== null) continue
      const rounds = Math.ceil(roundsOf(nodes, work.atOnce, slowAfter))
      if (slowAfter !== undefined) slowAfter += nodes
      const isFree = calendar === null || stage.ignoresWindows || rounds === 0
      atMs = isFree ? atMs + rounds * nodeMs : afterRounds(calendar.spans, atMs, rounds, nodeMs)
      atMs += stage.soakSeconds * 1000
    }
  }
  return Number.isFinite(atMs) ? atMs : null
}

function afterRounds(spans: readonly Span[], fromMs: number, rounds: number, nodeMs: number): number {
  let left = rounds
  for (const [opensMs, closesMs] of spans) {
    const startMs = Math.max(fromMs, opensMs)
    const fitting = Math.max(0, Math.floor((closesMs - startMs) / nodeMs))
    if (fitting >= left) return startMs + left * nodeMs
    left -= fitting
  }
  return Number.POSITIVE_INFINITY
}
