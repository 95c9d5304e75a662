import { CancellationScope, condition } from '@temporalio/workflow'
import type { Batch, BatchNode } from '../../core/batch.js'
import type { Ending } from '../outcome.js'
import { type BatchContext, isStopping } from './batch-context.js'
import { oneEnding } from './endings.js'
import { rollBatch } from './roll-batch.js'
import type { Strategy } from './strategies/strategy.js'

/**
 * Rolls the nodes of a batch, each one independently. `prepare` can take minutes, so noderoll checks and cordons a node
 * only after `prepare` has ended for this node.
 */
export async function rollEach(
  batch: Batch,
  prepare: NonNullable<Strategy['prepare']>,
  context: BatchContext,
): Promise<Ending> {
  // The preflight must run again, because its result may be outdated.
  const { checked: _, ...unchecked } = batch
  const ends = batch.nodes.map(
    async (node) => (await prepare(node, context)) ?? rollInTurn({ ...unchecked, nodes: [node] }, node, context),
  )
  return oneEnding(await Promise.all(ends))
}

/** Rolls one node. Waits for its turn first, because noderoll checks and cordons one node at a time. */
async function rollInTurn(batch: Batch, node: BatchNode, context: BatchContext): Promise<Ending> {
  const { control } = context
  control.step({ node }, 'waiting')
  const begun = await control.inTurn(async () => {
    if (isStopping(context)) return null
    const others = control.running.filter(({ machineId }) => machineId !== node.machineId)
    let isOver = false
    const over = () => {
      isOver = true
    }
    const rolling = rollBatch(batch, context, others, over).finally(over)
    // Prevent an unhandled rejection. The caller awaits `rolling` later and handles its failure there.
    rolling.catch(() => undefined)
    await CancellationScope.nonCancellable(() => condition(() => isOver))
    return { rolling }
  })
  if (begun !== null) return begun.rolling
  control.step({ node }, 'left')
  return { kind: 'done' }
}
