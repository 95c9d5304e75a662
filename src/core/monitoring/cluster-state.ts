import type { ClusterState } from '../model/record.js'
import { sayNames } from '../text/lists.js'

/** Completes "the cluster …". The stored word `Running` would suggest that a rollout runs. */
export function sayState(state: ClusterState, names: readonly string[] = []): string {
  if (state === 'Alert') return `needs attention${names.length === 0 ? '' : `: ${sayNames(names)}`}`
  return state === 'Running' ? 'is healthy' : 'is being changed'
}
