import type { Hold } from './admission/hold.js'
import { type Batch, batchNodeName, type FleetView, leftToRoll, type PoolCounts, type Skip } from './choice/batch.js'
import type { ChangeDescription } from './description/description.js'

export type NodeStep =
  | 'waiting'
  | 'addMachine'
  | 'cordon'
  | 'hook'
  | 'drain'
  | 'drained'
  | 'stop'
  | 'resize'
  | 'start'
  | 'restore'
  | 'removeMachine'
  | 'update'
  | 'task'
  | 'reboot'
  | 'verify'
  | 'uncordon'
  | 'done'
  | 'putBack'
  | 'left'
  | 'quarantined'
  | 'failed'

export interface NodeProgress {
  readonly node: string
  readonly pool: string
  readonly step: NodeStep
  /** Start of the step as ISO time (workflow clock). */
  readonly since: string
  /** What the current step waits for, as last reported by its activity. */
  readonly waitsFor: readonly string[]
}

export interface LoggedStep {
  /** Counts the steps of all nodes of a rollout, from 1. */
  readonly number: number
  readonly node: string
  readonly step: NodeStep
  readonly at: string
}

/** The steps that nodes have begun, in their order. Polling alone would miss the short ones. */
export interface StepLog {
  /** When the progress last changed, by the same clock as the steps. */
  readonly at: string
  readonly steps: readonly LoggedStep[]
  /** The number of the last step, if a reset has taken the log back before `stepsAfter`. */
  readonly resetTo?: number
}

export interface ProgressRequest {
  /** Adds `log` to the progress, with the steps after this number. */
  readonly stepsAfter?: number | undefined
}

export type Phase = 'starting' | 'waiting' | 'paused' | 'rolling' | 'releasing' | 'ended'

/** The result of the query `progress`. Each list has at most 100 entries. */
export interface Progress {
  readonly cluster: string
  /** What the rollout does. Missing until it has a plan, and for older noderoll versions. */
  readonly change?: ChangeDescription
  /** Only if the query has asked for it. Older noderoll versions do not set this field. */
  readonly log?: StepLog
  readonly phase: Phase
  /** Set in the phase `ended`. Missing for older noderoll versions. */
  readonly outcome?: 'done' | 'stored' | 'cancelled' | 'failed' | undefined
  readonly paused: boolean
  readonly cancelRequested: 'no' | 'betweenBatches' | 'now'
  /** The most recently started batch. */
  readonly batch: { readonly number: number; readonly pool: string; readonly recovery: boolean } | null
  /** All nodes in progress, and the nodes that have finished since the last batch started. */
  readonly nodes: readonly NodeProgress[]
  readonly pools: readonly PoolCounts[]
  readonly done: { readonly count: number; readonly names: readonly string[] }
  /** How many nodes have not begun. Missing for older noderoll versions. */
  readonly toGo?: number | undefined
  readonly skipped: readonly Skip[]
  /** Warnings of the plan, for example that noderoll reduced `maxUnavailable`. */
  readonly notes: readonly string[]
  /** What the whole rollout waits for, for example the preflight or the end of a pause. */
  readonly waitsFor: readonly string[]
  /** Missing or null if nothing holds the rollout. `waitsFor` contains the same as a sentence. */
  readonly hold?: Hold | null
  readonly startedAt: string
  /** Estimated end as ISO time, from the average time per node. Null until the first node is done. */
  readonly expectedEnd: string | null
  readonly lastError: string | null
}

/** Maximum number of names in one list of a Temporal payload. */
export const MOST_NAMES = 100

export function bounded<T>(list: readonly T[]): readonly T[] {
  return list.length <= MOST_NAMES ? list : list.slice(0, MOST_NAMES)
}

export function skippedIn({ skipped, skippedCount }: FleetView): number {
  return skippedCount ?? skipped.length
}

export function isEnded(step: NodeStep): boolean {
  return ['done', 'putBack', 'left', 'quarantined', 'failed'].includes(step)
}

/** Step names that operators see. A step without an entry appears with its identifier. */
export const STEP_WORDS: Partial<Record<NodeStep, string>> = {
  putBack: 'restored',
  left: 'not changed',
  addMachine: 'add machine',
  removeMachine: 'delete machine',
  update: 'update services',
}

/** Maximum number of reasons in a failure message. Temporal stores each message several times. */
const MOST_REASONS = 10

/** Joins reasons, for example `w-1 is not ready; w-2 is not ready; 4,898 more`. */
export function sayReasons(why: readonly string[], most = MOST_REASONS): string {
  const left = why.length - most
  const shown = why.slice(0, most).join('; ')
  return left > 0 ? `${shown}; ${left.toLocaleString('en-US')} more` : shown
}

/** Summarizes the progress, for example `rolling worker, 10 nodes in progress, 30 done, 260 to go`. */
export function headline(progress: Progress, hasBars = false): string {
  const { batch, cancelRequested, done, nodes, paused, phase, pools } = progress
  const isEnding = phase === 'releasing' || phase === 'ended'
  const running = isEnding ? 0 : nodes.filter(({ step }) => !isEnded(step)).length
  const where = batch === null || phase !== 'rolling' ? '' : ` ${batch.pool}${batch.recovery ? ' (recovery)' : ''}`
  return [
    `${progress.outcome ?? phase}${where}`,
    ...(running === 0 ? [] : [`${counted(running, 'node')} in progress`]),
    // The bars also count the nodes of earlier attempts, so a second number would contradict them.
    ...(hasBars ? [] : [`${done.count} done`]),
    ...(pools.length === 0
      ? []
      : [isEnding || cancelRequested !== 'no' ? sayOutOfDate(pools) : sayToGo(progress, running)]),
    ...(paused && phase !== 'paused' && !isEnding ? ['pause requested'] : []),
    ...(cancelRequested === 'no' || progress.outcome ? [] : ['cancel requested']),
  ].join(', ')
}

function sayToGo({ pools, skipped, toGo }: Progress, running: number): string {
  // The list of skipped nodes can be incomplete, and can contain nodes that are up to date.
  if (skipped.length > 0) return sayOutOfDate(pools)
  const others = pools.reduce((sum, { outOfDate }) => sum + outOfDate, 0) - leftToRoll(pools)
  return `${toGo ?? Math.max(0, leftToRoll(pools) - running)} to go${others === 0 ? '' : `, ${others} left out`}`
}

/** Counts all out-of-date machines, and those that this rollout leaves as they are. */
export function sayOutOfDate(pools: readonly PoolCounts[]): string {
  const all = pools.reduce((sum, { outOfDate }) => sum + outOfDate, 0)
  const others = all - leftToRoll(pools)
  return `${all} out of date${others === 0 ? '' : ` (${others} not in this rollout)`}`
}

/** Estimates the end of the rollout from the average time per node. Returns null until the first node is done. */
export function expectedEnd(startedAtMs: number, nowMs: number, doneNodes: number, leftNodes: number): string | null {
  if (doneNodes === 0) return null
  const perNode = (nowMs - startedAtMs) / doneNodes
  return new Date(nowMs + perNode * leftNodes).toISOString()
}

/** Returns, for example, `1 node` or `2 nodes`. */
export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`
}

/** Lists names, for example `w-1, w-2 and 3 more`. Set `of` to the total number if `names` is not complete. */
export function sayNames(names: readonly string[], most = 5, of = names.length): string {
  if (of === most + 1 && names.length === of) return names.join(', ')
  const shown = names.slice(0, most).join(', ')
  return of > most ? `${shown} and ${of - Math.min(most, names.length)} more` : shown
}

export function sayBatch(batch: Batch): string {
  return sayNames(batch.nodes.map(batchNodeName))
}
