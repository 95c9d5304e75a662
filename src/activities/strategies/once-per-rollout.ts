import type { ClusterRecord } from '../../core/model/record.ts'
import type { LeaseStep } from '../run/define-step.ts'
import { releaseCanaries } from '../steering/protect-canaries.ts'
import { checkStoredGroups, settleGroups } from './replace/stored-groups.ts'
import { tidyNodes } from './replace/tidy-nodes.ts'

/** What a strategy does for the whole cluster, besides its steps for single nodes. */
interface OncePerRollout {
  begin?(step: LeaseStep, record: ClusterRecord): Promise<void>
  release?(step: LeaseStep): Promise<string[]>
}

/** A strategy that only has steps for single nodes is not in this list. */
const STRATEGIES: readonly OncePerRollout[] = [
  { release: releaseCanaries },
  { release: tidyNodes },
  { begin: checkStoredGroups, release: settleGroups },
]

/** Corrects the data that strategies stored in `record` during earlier rollouts. */
export async function beginStrategies(step: LeaseStep, record: ClusterRecord): Promise<void> {
  for (const { begin } of STRATEGIES) await begin?.(step, record)
}

/** Cleans up at the end of a rollout. Returns a sentence for each thing that an administrator must finish. */
export async function releaseStrategies(step: LeaseStep): Promise<string[]> {
  const left: string[] = []
  for (const { release } of STRATEGIES) left.push(...((await release?.(step)) ?? []))
  return left
}
