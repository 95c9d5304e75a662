import type { StateNow } from '../model/applications.ts'
import type { ClusterState } from '../model/record.ts'
import { sayNames } from '../text/lists.ts'

/** The stored state is only about the nodes, and its word `Running` would suggest that a rollout runs. */
export function sayCluster(state: ClusterState, applications?: StateNow): string {
  if (state !== 'Running') return state === 'Alert' ? `the cluster ${needsAttention()}` : 'the cluster is being changed'
  return isAllUp(applications) ? 'the cluster is healthy' : 'the nodes are healthy'
}

export function isAllUp(applications: StateNow | undefined): boolean {
  return applications?.others === 'up' && applications.down === undefined
}

export function needsAttention(names: readonly string[] = []): string {
  return `needs attention${names.length === 0 ? '' : `: ${sayNames(names)}`}`
}
