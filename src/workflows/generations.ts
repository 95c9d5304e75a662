import { patched, upsertMemo } from '@temporalio/workflow'
import { failure } from '../api/failures.js'
import type { RolloutResult } from '../api/results.js'
import { areFields, withFields } from '../core/findings/further-fields.js'
import { currentRollout } from './cluster-rollout.js'
import type { NextRun } from './next-run.js'
import { clusterRollout as releasedRollout } from './released/d6cf829c.generated.js'

const NO_FIELDS = 'the second input must be an object, such as {"undo": true}. Nothing was changed'

/** A run that a release has begun keeps the code of that release. It finishes its nodes, and continues as new here. */
export function clusterRollout(request: unknown, next: NextRun | null = null): Promise<RolloutResult> {
  if (!patched('after-d6cf829c')) return releasedRollout(request, next)
  // Continue-as-new always passes a `spec`. Any other second input comes from a user.
  const second: unknown = next
  if (second === null || (areFields(second) && 'spec' in second)) return currentRollout(request, next)
  if (!areFields(second)) return Promise.reject(failure('InvalidSpec', NO_FIELDS))
  upsertMemo({ fields: second })
  return currentRollout(withFields(request, second))
}
