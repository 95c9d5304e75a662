// The rules for workloads never ask which job runs. They get what the job means for a pod, as these facts.

import { type JobWords, wordsFor } from '../text/job-words.ts'
import { matchesPattern } from '../text/pattern.ts'
import { isMaintenance, mayAwaitItsNode, type NodeDrain, type StoredDrain } from './node-drain.ts'
import type { WorkloadId } from './workload-state.ts'
import { withoutKind } from './workload-state.ts'

export interface Terms {
  readonly words: JobWords
  /** False if a drained node stays cordoned after the job. */
  readonly nodesReturn: boolean
  /** False if the plan has found room for each pod, and no node is to come. */
  readonly mayGetNode: boolean
  /** True if a pod of this workload may be Pending while its node is cordoned. The plan has then named it. */
  mayAwaitNode(id: WorkloadId): boolean
  /** True if the user has named this workload as one that may fail. Missing if the job takes no such names. */
  readonly accepts?: (id: WorkloadId) => boolean
}

export function termsOf(drain?: StoredDrain): Terms {
  return {
    words: wordsFor({ drain }),
    nodesReturn: drain === undefined,
    mayGetNode: drain === undefined || drain.withoutRoom === 'autoscaler',
    mayAwaitNode: (id) => mayAwaitItsNode(id, drain),
    // The names of a move only dismiss its doubts.
    ...(isMaintenance(drain) && { accepts: (id) => isIgnored(id, drain) }),
  }
}

export function isIgnored(id: WorkloadId, drain: NodeDrain | undefined): boolean {
  return drain?.ignore?.some((pattern) => matchesPattern(pattern, withoutKind(id))) === true
}
