import { isDeletedByNoderoll } from '../../core/cluster/leaving-nodes.ts'
import { quarantine } from '../../core/marks/quarantine.ts'
import { changeNode, writerOf } from '../node/change-node.ts'
import { defineStep } from '../run/define-step.ts'
import { warning } from '../run/node-events.ts'

/** Puts a node in quarantine, unless `limit` other nodes are already in quarantine. */
export const quarantineNode = defineStep<'quarantineNode', 'needsLease'>(
  { does: 'quarantine', refusedAs: 'NodeChanged', logAs: 'quarantined' },
  async (input, step) => {
    const { reason, limit, token, node: job } = input
    const name = job.node
    if (name === null) return { kind: 'notOurs', why: 'the machine has no Node' }
    await step.mustHoldLease()
    const nodes = await step.connections.cluster.nodes(step.attempt.signal)
    const others = nodes.filter(
      (node) => node.marks.quarantine !== null && node.name !== name && !isDeletedByNoderoll(node),
    )
    if (others.length >= limit) return { kind: 'full', others: others.map((node) => node.name) }
    const mark = { reason, ...writerOf(step) }
    const marked = await changeNode(step, name, (node) => quarantine(node, token, mark))
    if (marked === null) return { kind: 'notOurs', why: 'the Node no longer exists' }
    if (marked.decision.kind === 'refused') return { kind: 'notOurs', why: marked.decision.why }
    const event = warning(
      'NoderollQuarantined',
      `In quarantine: the node stays cordoned until a rollout can evict its pods. ${reason}`,
    )
    step.tell(marked.node, event)
    return { kind: 'quarantined' }
  },
)
