import { isOverdue, sayOverdue } from '../../../core/cluster/leaving-nodes.ts'
import { readFacts } from '../../cluster/facts.ts'
import type { LeaseStep } from '../../run/define-step.ts'
import { unmarkSpares } from './mark-spares.ts'

/** Ends the protection from cluster-autoscaler. Returns a warning if nothing deletes the Nodes of deleted machines. */
export async function tidyNodes(step: LeaseStep): Promise<string[]> {
  const { cluster, machines } = step.connections
  if (machines.groups === undefined) return []
  const nodes = await cluster.nodes(step.attempt.signal)
  await unmarkSpares(step, nodes)
  const nowMs = Date.now()
  if (!nodes.some((node) => isOverdue(node, nowMs))) return []
  const overdue = (await readFacts(step, [], 'now')).leaving.filter((node) => isOverdue(node, nowMs))
  return overdue.length === 0 ? [] : [sayOverdue(overdue)]
}
