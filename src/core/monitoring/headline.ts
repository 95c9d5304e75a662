import { leftToRoll, type PoolCounts } from '../model/batch.ts'
import type { ChangeDescription } from '../model/description.ts'
import { butLostPods } from '../model/lost-pods.ts'
import { isEnded, type Progress } from '../model/progress.ts'
import { wordsFor } from '../text/job-words.ts'
import { counted } from '../text/lists.ts'

/** Summarizes the progress, for example `rolling worker, 10 nodes in progress, 30 done, 260 to go`. */
export function headline(progress: Progress, hasBars = false): string {
  const { batch, cancelRequested, done, nodes, paused, phase, pools } = progress
  const isEnding = phase === 'releasing' || phase === 'ended'
  const running = isEnding ? 0 : nodes.filter(({ step }) => !isEnded(step)).length
  const where = batch === null || phase !== 'rolling' ? '' : ` ${batch.pool}${batch.recovery ? ' (recovery)' : ''}`
  const parts = [
    `${progress.outcome ?? sayPhase(progress)}${where}`,
    ...(running === 0 ? [] : [`${counted(running, 'node')} in progress`]),
    // The bars also count the nodes of earlier attempts, so a second number would contradict them.
    ...(hasBars ? [] : [`${done.count} done`]),
    ...(pools.length === 0 ? [] : [isEnding || cancelRequested !== 'no' ? sayOutOfDate(pools) : sayToGo(progress)]),
    ...(paused && phase !== 'paused' && !isEnding ? ['pause requested'] : []),
    ...(cancelRequested === 'no' || progress.outcome ? [] : ['cancel requested']),
  ]
  return `${parts.join(', ')}${butLostPods(progress.lostPods)}`
}

/** True if the rollout changes no further node. The estimated end counts only nodes, so it then says nothing. */
export function isPastLastNode({ phase, hold, nodes, pools }: Progress): boolean {
  if (phase !== 'waiting') return phase === 'releasing' || phase === 'ended'
  return !hold && pools.length > 0 && leftToRoll(pools) === 0 && nodes.every(({ step }) => isEnded(step))
}

function sayPhase(progress: Progress): string {
  if (progress.phase === 'releasing') return 'cleaning up'
  return progress.phase === 'waiting' && isPastLastNode(progress) ? 'checking the result' : progress.phase
}

function sayToGo({ pools, skipped, toGo, change }: Progress): string {
  // The list of skipped nodes can be incomplete, and can contain nodes that are up to date.
  if (skipped.length > 0) return sayOutOfDate(pools, change)
  const others = pools.reduce((sum, { outOfDate }) => sum + outOfDate, 0) - leftToRoll(pools)
  return `${toGo} to go${others === 0 ? '' : `, ${others} left out`}`
}

/** Counts all out-of-date machines, and those that this rollout leaves as they are. */
export function sayOutOfDate(pools: readonly PoolCounts[], change?: ChangeDescription): string {
  const all = pools.reduce((sum, { outOfDate }) => sum + outOfDate, 0)
  const others = all - leftToRoll(pools)
  return `${all} ${wordsFor(change).outOfDate}${others === 0 ? '' : ` (${others} not in this rollout)`}`
}
