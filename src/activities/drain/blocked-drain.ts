import { failure } from '../../api/failures.ts'
import { drainAdvice, type StoppedDrain } from '../../core/drain/drain-advice.ts'
import { forSingletons } from '../../core/drain/singletons.ts'
import { safestFirst, sayRemedies } from '../../core/findings/remedy.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import { podName } from '../../core/model/pods.ts'
import type { Step } from '../run/define-step.ts'
import { budgetsWaitFor } from '../workloads/budget-waits-for.ts'
import type { Successors } from './successors.ts'

/** What a drain knew when it gave up. */
export interface BlockedDrain extends StoppedDrain {
  readonly when: 'atLimit' | 'early'
  readonly limitSeconds: number
  readonly why: string
  readonly forced: readonly string[]
  /** By UID, why `drain.startFirst` could not move a pod. */
  readonly obstacles: ReadonlyMap<string, string>
  readonly awaited: Successors['awaited']
  /** False with `workloads.recovery: ignore`, which also ignores `workloads.skip`. */
  readonly isChecked: boolean
}

/** Returns the failure of a drain that did not end in time, with its remedies. */
export async function blockedFailure(step: Step, drain: BlockedDrain): Promise<Error> {
  const { limitSeconds, unavoidable, why, standings, forced } = drain
  const isOnlyDrain = hasNoMachines(step.target)
  const limit = `${Math.round(limitSeconds)} s (${unavoidable ?? (isOnlyDrain ? 'drain.timeout' : 'drain.timeout or batchTimeout')})`
  const budgets = standings.flatMap(({ standing }) => ('budget' in standing && standing.budget) || [])
  // This read only improves the message, so its failure must not hide the blocked drain.
  const waiting = await budgetsWaitFor(step, budgets).catch(() => [])
  const { reasons, remedies } = drainAdvice({ ...drain, isOnlyDrain }, waiting)
  const causes = [why, ...sayFirstObstacle(drain), ...reasons, ...forced].join('; ')
  const message = drain.when === 'early' ? causes : `after ${limit}, ${causes}`
  // Only a rollout prints the remedies of its steps.
  if (unavoidable) return failure('DrainBlocked', [message, sayRemedies(remedies)].filter(Boolean).join('. '))
  const moves = standings.flatMap(({ pod }) => (!pod.terminating && drain.awaited.get(pod.uid)) || [])
  const ofKept = standings.flatMap(({ standing }) => (standing.kind === 'kept' ? standing.remedies : []))
  const despiteHarm = safestFirst([
    ...ofKept.filter(({ kind }) => kind === 'repair'),
    ...forSingletons(moves, drain.isChecked && drain.policy.startFirst === 'auto'),
  ])
  return failure('DrainBlocked', message, { remedies: safestFirst([...remedies, ...despiteHarm]), despiteHarm })
}

/** A move would have passed the budget, so its obstacle is a cause of the failure. */
function sayFirstObstacle({ standings, obstacles }: BlockedDrain): string[] {
  const held = standings.find(({ pod, standing }) => standing.kind === 'held' && obstacles.has(pod.uid))?.pod
  return held ? [`the successor of pod ${podName(held)} could not start first (${obstacles.get(held.uid)})`] : []
}
