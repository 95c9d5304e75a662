import { beforeOf, tidyBefore, together, withCordon } from '../../core/marks/before-drain.ts'
import { endChange } from '../../core/marks/drain.ts'
import { BEFORE_MARK } from '../../core/model/before-drain.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import { whyNotFree } from '../../core/uncordon/other-jobs.ts'
import { changeNode } from '../node/change-node.ts'
import { defineStep } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { poll } from '../run/poll.ts'
import { changeFreeNode } from './change-free-node.ts'

/** Kubernetes adds the taint of a cordon within this time. */
const TAINT_SECONDS = 3

export const endTrial = defineStep<'endTrial'>(
  { does: 'uncordon', refusedAs: 'NodeChanged' },
  async ({ node: { node: name }, end }, step) => {
    if (end === 'passed') {
      const node = await changeFreeNode(step, name, withoutMarks)
      if (node?.unschedulable === false) step.tell(node, normal('NoderollGivenBack', 'The node and its pods work'))
      return node ? { isCordoned: node.unschedulable } : {}
    }
    await changeNode(step, name, (now) => {
      const before = whyNotFree(now) === null ? beforeOf(now) : undefined
      // The repair may need a reboot, too.
      return {
        change: before ? withCordon({ ...before, ...(end === 'failed' && { bootId: now.bootId }) }, true) : null,
      }
    })
    const read = () => step.connections.cluster.node(name, step.attempt.signal)
    await poll(step.attempt, TAINT_SECONDS, read, (now) => !!now?.unschedulable && !now.cordonedAt && 'its cordon')
    const changed = await changeNode(step, name, (now) => ({ change: tidyBefore(now) }))
    return changed ? { isCordoned: changed.node.unschedulable } : {}
  },
)

function withoutMarks(node: NodeRecord): NodeChange | null {
  if (node.unschedulable || !(node.beforeDrain || node.isAvoided || drainMarkOf(node))) return null
  const own = { ...(node.isAvoided && { isAvoided: false }), annotations: { [BEFORE_MARK]: null } }
  return together(endChange(node, 'forgotten'), own)
}
