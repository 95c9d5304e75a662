import { failure } from '../../../api/failures.ts'
import { heldByDeadNode, outOfService } from '../../../core/drain/dead-node.ts'
import { emptyChange } from '../../../core/marks/drain.ts'
import { isEmptied } from '../../../core/model/drain-mark.ts'
import { podName } from '../../../core/model/pods.ts'
import { sayNames } from '../../../core/text/lists.ts'
import { toBeGone } from '../../drain/pods-left.ts'
import { changeNode } from '../../node/change-node.ts'
import { myNode } from '../../node/my-node.ts'
import { defineStep } from '../../run/define-step.ts'

/** The drain has followed a cache. This step asks the API server whether the node is empty. */
export const noteEmpty = defineStep<'noteEmpty', 'needsLease'>(
  { does: 'drain', refusedAs: 'NodeChanged' },
  async (job, step) => {
    const { cluster } = step.connections
    const name = job.node.node ?? ''
    const found = await cluster.node(name, step.attempt.signal)
    // An autoscaler may delete the node, and an earlier attempt may have marked it.
    if (found === null || isEmptied(found)) return {}

    const node = (await myNode(step, job)) ?? found
    const { evict, wait, refused, givenUp } = await toBeGone(cluster, node, job.spec.drain, step.attempt)
    const pods = [...refused, ...[...evict, ...wait].map(({ pod }) => podName(pod))]
    if (pods.length > 0) return { whyNot: `new pods keep starting there: ${sayNames(pods)}` }

    const held = heldByDeadNode(
      node,
      givenUp.map(({ pod }) => pod),
    )
    if (held !== null) throw failure('DrainBlocked', held, { remedies: [outOfService(name)] })

    const changed = await changeNode(step, name, (now) => ({ change: now.unschedulable ? emptyChange(now) : null }))
    return changed === null || isEmptied(changed.node) ? {} : { whyNot: 'another client keeps uncordoning it' }
  },
)
