import type { NodeJob } from '../../api/activities.ts'
import { type Undo, undo, undoMachine } from '../../core/marks/undo.ts'
import { batchNodeName } from '../../core/model/batch.ts'
import { allEnded, changeNode } from '../node/change-node.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { normal, warning } from '../run/node-events.ts'

/** Restores the nodes of a batch, except those whose machines noderoll has begun to change (K1). */
export const undoNodes = defineStep<'undoNodes'>(
  { does: 'restore', refusedAs: 'ReleaseIncomplete', logAs: 'putBack' },
  ({ jobs }, step) =>
    allEnded(
      jobs.map(async (job) => {
        const { kind, why } = await undoOne(step, job)
        const event = job.node.isDonor
          ? normal(
              'NoderollPutBack',
              'Back in service and not changed; noderoll drained it only to give the canary pods',
            )
          : warning('NoderollPutBack', `The machine was not changed; ${why}`)
        if (kind === 'restored') step.tell({ name: job.node.node, uid: job.baseline.uid }, event)
        return { name: batchNodeName(job.node), machineId: job.node.machineId, kind, why }
      }),
    ),
)

async function undoOne(step: Step, job: NodeJob): Promise<Pick<Undo, 'kind' | 'why'>> {
  const { node: name, machineId } = job.node
  if (name === null) return undoMachine(await step.connections.machines.get(machineId, step.attempt.signal), job.node)
  const undone = await changeNode(step, name, (node) => undo(node, job))
  return undone?.decision ?? { kind: 'left', why: 'the node no longer exists' }
}
