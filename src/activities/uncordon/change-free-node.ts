import { failure } from '../../api/failures.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import { whyNotFree } from '../../core/uncordon/other-jobs.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'

/** Throws if another job has taken the node. Returns the node after the change, or null if it has no Node. */
export async function changeFreeNode(
  step: Step,
  name: string,
  decide: (node: NodeRecord) => NodeChange | null,
): Promise<NodeRecord | null> {
  const changed = await changeNode(step, name, (now) => {
    const why = whyNotFree(now)
    if (why !== null) throw failure('NodeChanged', why)
    return { change: decide(now) }
  })
  return changed?.node ?? null
}
