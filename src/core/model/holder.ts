/** The rollout that holds a cluster's Lease. `firstRunId` stays the same if the workflow continues in a new run. */
export interface Holder {
  readonly server: string
  readonly namespace: string
  readonly workflowId: string
  readonly firstRunId: string
}

/** Formats a holder for the Lease. Only the workflow id can contain slashes, so `parseHolder` can split the text. */
export function sayHolder(holder: Holder): string {
  return `${holder.server}/${holder.namespace}/${holder.workflowId}/${holder.firstRunId}`
}

/** `unknown`: the holder belongs to another Temporal server or namespace, or noderoll did not write it. */
export type HolderState = 'running' | 'ended' | 'unknown'

/** Takes the end of the id, because Temporal's run ids begin with their time. */
export function shortRunId(runId: string): string {
  return runId.slice(-8)
}

/** Compares two holders of the Lease. Ignores `server`, because it changes when a Temporal namespace fails over. */
export function isSameRollout(a: string | null, b: string | null): boolean {
  if (a === null || b === null) return false
  const [one, other] = [parseHolder(a), parseHolder(b)]
  if (one === null || other === null) return a === b
  return one.workflowId === other.workflowId && one.firstRunId === other.firstRunId
}

/** Returns null if noderoll did not write this holder. Only an operator can take over a Lease with such a holder. */
export function parseHolder(text: string): Holder | null {
  const [server, namespace, ...rest] = text.split('/')
  const firstRunId = rest.pop()
  const workflowId = rest.join('/')
  if (!server || !namespace || !firstRunId || !workflowId) return null
  return { server, namespace, workflowId, firstRunId }
}
