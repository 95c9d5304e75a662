import { noteTouched } from './change/write-ahead.ts'
import { compensate } from './node/compensate.ts'
import { cordon, preflight } from './node/cordon.ts'
import { emptyNode } from './node/empty-node.ts'
import { hookAfter, hookBeforeDrain } from './node/hooks.ts'
import { restore } from './node/restore.ts'
import type { NodeEnd, RollingNode } from './node/rolling-node.ts'
import { uncordon, verify } from './node/verify.ts'
import { strategyOf } from './strategies/table.ts'
import { noteWorkloads } from './workloads/recovery.ts'

/**
 * The life of one node, with every strategy. Each call is one or more steps in Temporal's Web UI.
 *
 * Up to the stop, each step asks the admission first, and a cancel or another node's failure can interrupt it. After
 * the stop, nothing does.
 */
export async function rollNode(node: RollingNode): Promise<NodeEnd> {
  const strategy = strategyOf(node.job.node)

  try {
    await strategy.prepare?.(node) // replace: add a spare, and verify it
    await preflight(node)
    await cordon(node)
    await hookBeforeDrain(node)
    await noteWorkloads(node)
    await emptyNode(node) // the drain, and the waits for its evicted pods
    await noteTouched(node) // from here on, each later rollout answers for this machine
    await strategy.takeDown(node) // restart: stop. replace: delete. services: install and restart
  } catch (error) {
    return hookAfter(node, await restore(node, strategy, error)) // K1: as before, unless the machine may have changed
  }

  try {
    await strategy.bringUp?.(node) // restart: resize, start. replace without surge: add a node, and verify it
    await verify(node, await strategy.toVerify(node))
    await strategy.confirm?.(node) // services: keep the new files
    await uncordon(node) // K3: back in service
  } catch (error) {
    return hookAfter(node, await compensate(node, strategy, error)) // K2: the safest possible state
  }

  await hookAfter(node, 'done')
  node.enter('done')
  return 'done'
}
