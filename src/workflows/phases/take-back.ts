import { CancellationScope } from '@temporalio/workflow'
import { Cohort } from '../node/cohort.ts'
import { compensate } from '../node/compensate.ts'
import { markFailed } from '../node/mark-failed.ts'
import { RollingNode } from '../node/rolling-node.ts'
import type { Rollout } from '../rollout.ts'
import { strategyOf } from '../strategies/table.ts'

/** Cordons the verified nodes on which no pod starts. If their strategy still can, it undoes their change (K2). */
export function takeBackUnfitNodes(rollout: Rollout): Promise<void> {
  return CancellationScope.nonCancellable(() => takeBack(rollout))
}

async function takeBack(rollout: Rollout): Promise<void> {
  const { change, fleet } = rollout
  for (const { node: unfit, baseline } of rollout.workloads.unfit.values()) {
    const { pool, type, why } = unfit
    const node = new RollingNode(unfit, new Cohort({ pool, type, recovery: false, nodes: [unfit] }, rollout), rollout)
    const token = new Map(change.known.ledger.tokens).get(node.name)
    node.useBaseline(baseline, token)
    const strategy = strategyOf(unfit)
    const canUndo = strategy.compensatesLater && token !== undefined
    const failure = node.failure('verify', 'VerifyFailed', why)
    if (token !== undefined) fleet.takeBack(node.name)
    node.enter('failed')
    await markFailed(rollout, node.job, failure.failed)
    if (canUndo) await compensate(node, strategy, failure)
  }
}
