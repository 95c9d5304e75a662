import { ApplicationFailure } from '@temporalio/common'
import { currentRollout } from '../../src/workflows/cluster-rollout.ts'
import { Execution } from '../../test/stories/virtual/execution.ts'
import { CancellationScope } from '../../test/stories/virtual/sdk.ts'
import { startWorker } from '../../test/stories/worker/worker.ts'
import type { World } from '../../test/stories/world/world.ts'
import type { End } from './end.ts'

export interface Noderoll {
  readonly kind: 'noderoll'
  readonly spec: object
}

export async function rollWithNoderoll(world: World, { spec }: Noderoll): Promise<End> {
  const worker = startWorker(world)
  Execution.current = new Execution(() => worker, world.trace)
  try {
    const { outcome } = await CancellationScope.nonCancellable(() => currentRollout(spec))
    return outcome === 'done' ? { kind: 'done' } : { kind: 'stopped', why: outcome }
  } catch (error) {
    if (!(error instanceof ApplicationFailure)) throw error
    return { kind: 'stopped', why: error.type ?? error.message }
  }
}
