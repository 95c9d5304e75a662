import type { Exempt } from '../../core/drain/evicted.js'
import { noteTrial } from '../slow-start.js'
import { awaitEvictedPods, waitFor } from '../workloads/recovery.js'
import { drain } from './drain.js'
import type { RollingNode } from './rolling-node.js'

/** Drains a node. A pod that only this node can run is down from its eviction on, so it goes after all waits. */
export async function emptyNode(node: RollingNode): Promise<void> {
  const moved = await drain(node, 'movable')
  const hasRunPods = await awaitEvictedPods(node) // only until a new pod has started on a changed node
  await noteTrial(node, hasRunPods)
  if (moved?.beforeDeletion) await awaitReadyElsewhere(node, moved.beforeDeletion)
  if (moved?.hasTiedPods) await drain(node, 'tied', moved.hasSettled)
}

async function awaitReadyElsewhere({ name, job, rollout }: RollingNode, { tied, unready }: Exempt): Promise<void> {
  const served = rollout.workloads.evictedFrom(name).filter(({ id, ready }) => ready > 0 && !unready.includes(id))
  if (served.length === 0) return
  const occasion = { kind: 'beforeDeletion', tied, hasSpare: Boolean(job.node.surge) } as const
  await rollout.whileAdmitted('takeDown', () => waitFor(rollout, name, occasion, served))
}
