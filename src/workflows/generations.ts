import { patched } from '@temporalio/workflow'
import type { RolloutResult } from '../api/results.js'
import { currentRollout } from './cluster-rollout.js'
import type { NextRun } from './next-run.js'
import { clusterRollout as releasedRollout } from './released/d6cf829c.generated.js'

/** A run that a release has begun keeps the code of that release. It finishes its nodes, and continues as new here. */
export function clusterRollout(request: unknown, next: NextRun | null = null): Promise<RolloutResult> {
  return patched('after-d6cf829c') ? currentRollout(request, next) : releasedRollout(request, next)
}
