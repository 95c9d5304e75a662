import type { NodeProgress } from '../model/progress.ts'
import { averageSeconds, type NodeTimes, USUAL_NODE_SECONDS } from './node-times.ts'

/** Since when each new machine has been seen without a Ready node, by its name. */
export type Joining = ReadonlyMap<string, number>

/**
 * Returns the first node whose verification has lasted longer than a whole node of its pool usually does. It will
 * probably fail at its time limit, so no further node may begin beside it.
 */
export function overdueVerification(
  nodes: readonly NodeProgress[],
  joining: Joining,
  times: NodeTimes,
  nowMs: number,
): string | undefined {
  const usual = averageSeconds(times)
  for (const { node, pool, step, since } of nodes) {
    const isOverdue = (sinceMs: number): boolean => nowMs - sinceMs > (usual[pool] ?? USUAL_NODE_SECONDS) * 1000
    if (step === 'verify' && isOverdue(Date.parse(since))) return node
    // An old node takes any new node that is Ready. So its own wait stays short, although one machine never joins.
    if (step === 'addMachine') for (const [name, sinceMs] of joining) if (isOverdue(sinceMs)) return name
  }
  return undefined
}

export function sayOverdue(node: string): string {
  return `more nodes wait until the verification for ${node} has passed, because it takes unusually long`
}
