import { expect } from 'vitest'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { KillPoint } from '../../support/rollout/kill-point.ts'
import type { RolloutBed } from '../../support/rollout/rollout-bed.ts'

/** Runs a rollout, and kills one worker at each of these points. Returns the points that the rollout reached. */
export async function rollWithKills(
  bed: RolloutBed,
  spec: RolloutRequest,
  points: readonly KillPoint[],
): Promise<KillPoint[]> {
  const fired: KillPoint[] = []
  const ended = bed.endOf(await bed.start(spec))
  for (const killPoint of points) {
    const worker = await bed.startWorkerProcess(bed.namespace, { killPoint })
    const signal = await Promise.race([worker.exited(), ended.then(() => null)])
    await worker.end()
    if (signal === null) break
    fired.push(killPoint)
  }
  await bed.startWorker()
  expect(await ended).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
  return fired
}
