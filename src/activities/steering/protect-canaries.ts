import { protectCanaryChange, releaseCanaryChange } from '../../core/marks/canary.ts'
import { type Member, runsApplications } from '../../core/model/member.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'

const WRITES_AT_ONCE = 10

/** Keeps autoscalers away from the nodes that a soak watches, until the rollout ends. */
export async function protectCanaries(step: Step, canaries: readonly Member[]): Promise<void> {
  const workers = canaries.filter(runsApplications).flatMap(({ node }) => node ?? [])
  await changeAll(step, workers, protectCanaryChange)
}

/** Also removes the annotations that a terminated rollout has left. The final cleanup has just updated the cache. */
export async function releaseCanaries(step: Step): Promise<string[]> {
  await changeAll(step, await step.connections.cluster.recentNodes(step.attempt.signal), releaseCanaryChange)
  return []
}

async function changeAll(
  step: Step,
  nodes: readonly NodeRecord[],
  changeOf: (node: NodeRecord) => NodeChange | null,
): Promise<void> {
  await inParallel(nodes.filter(changeOf), WRITES_AT_ONCE, ({ name }) =>
    changeNode(step, name, (node) => ({ change: changeOf(node) })),
  )
}
