import { nextFitting } from '../admission/window.ts'
import { type Finding, note } from '../findings/finding.ts'
import { sayMoment } from '../model/hold.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { SteeringState } from '../model/steering-state.ts'
import { bounded, counted } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import { type PoolWork, stagesLeft } from './estimate.ts'
import { lastApprovalOf, positionIn, stagesOf } from './stages.ts'

/** When the nodes of a plan may begin. */
export interface Schedule {
  /** Only the pools that have stages. At most 100. */
  readonly pools: readonly PoolStages[]
  /** The first maintenance window, as ISO times. Null without windows. */
  readonly window: { readonly from: string; readonly to: string } | null
  readonly gates: readonly string[]
  readonly hooks: readonly ('beforeDrain' | 'afterVerify')[]
}

export interface PoolStages {
  readonly pool: string
  /** The stages that are left. */
  readonly stages: readonly PlannedStage[]
}

export interface PlannedStage {
  /** The first stage of a change has the number 1. */
  readonly number: number
  readonly nodes: number
  /** False if an earlier rollout of the change has got the approval. */
  readonly needsApproval: boolean
  readonly soakSeconds: number
  readonly ignoresWindows: boolean
  /** True if the pool is too small for this stage, so that its approval is for the next pool. */
  readonly holdsNextPool?: true
}

export function scheduleOf(
  policy: SteeringPolicy,
  state: SteeringState,
  works: readonly PoolWork[],
  nowMs: number,
): Schedule {
  const staged = bounded(works.filter(({ pool }) => stagesOf(policy, pool).length > 0))
  const next = nextFitting(state.calendar?.spans ?? [], 0, nowMs)
  return {
    pools: staged.map((work) => poolStagesOf(policy, state, work, work !== works.at(-1))),
    window: next ? { from: new Date(next[0]).toISOString(), to: new Date(next[1]).toISOString() } : null,
    gates: policy.gates.map(({ name }) => name),
    hooks: (['beforeDrain', 'afterVerify'] as const).filter((hook) => policy.hooks?.[hook]),
  }
}

function poolStagesOf(policy: SteeringPolicy, state: SteeringState, work: PoolWork, isFollowed: boolean): PoolStages {
  const position = positionIn(state, work.pool)
  const stages = stagesLeft(policy, state, work).map(({ index, nodes, stage }) => {
    const { approval, soakSeconds, ignoresWindows } = stage
    const isApproved = index === position.index && position.isApproved
    return { number: index + 1, nodes, needsApproval: approval !== null && !isApproved, soakSeconds, ignoresWindows }
  })
  const reached = { index: (stages.at(-1)?.number ?? 0) - 1, isApproved: true }
  const unreached = isFollowed ? lastApprovalOf(stagesOf(policy, work.pool), reached) : null
  if (unreached === null) return { pool: work.pool, stages }
  const approval = { number: unreached + 1, nodes: 0, needsApproval: true, soakSeconds: 0, ignoresWindows: false }
  return { pool: work.pool, stages: [...stages, { ...approval, holdsNextPool: true }] }
}

/** Returns the schedule as findings. */
export function scheduleNotes({ pools, window }: Schedule): Finding[] {
  const notes = pools.map(({ pool, stages }) =>
    note('schedule', pool, `pool ${pool}: ${stages.map(sayStage).join('; ')}`),
  )
  return window === null
    ? notes
    : [...notes, note('schedule', 'windows', `the first maintenance window is from ${sayWindow(window)}`)]
}

function sayWindow({ from, to }: NonNullable<Schedule['window']>): string {
  return `${sayMoment(Date.parse(from))} to ${sayMoment(Date.parse(to))}`
}

function sayStage({ number, nodes, needsApproval, soakSeconds, holdsNextPool }: PlannedStage): string {
  if (holdsNextPool) return `the next pool waits for the approval of stage ${number}`
  const soak = soakSeconds === 0 ? '' : `, then soaks for ${sayTimeSpan(soakSeconds)}`
  return `stage ${number} changes ${counted(nodes, 'node')}${needsApproval ? ' after an approval' : ''}${soak}`
}
