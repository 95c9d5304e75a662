import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { cancelSignal, pauseSignal, resumeSignal } from '../../../src/api/messages.ts'
import type { Progress } from '../../../src/core/model/progress.ts'
import { nodeWrites } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { waitUntil } from '../../support/wait.ts'

const TO_LARGE = { pools: { worker: { offering: 'large' } } }

describeRollout('a rollout that waits to choose its next batch', { keepsWorker: true }, (bed) => {
  /** Starts a rollout that cannot choose a batch during the test, because the machine of w-2 is still stopping. */
  async function startUndecided(): Promise<WorkflowHandle> {
    await bed.startCluster({ workers: 2, delays: { stopMs: 3_600_000 } })
    bed.cluster.cloud.act('w-2', { kind: 'stop' })
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ ...TO_LARGE, preflight: { timeout: '10m' } }))
    await waitUntil(async () => (await handle.query<Progress>('progress')).waitsFor.length > 0, {
      for: 'the choice of a batch to wait',
    })
    return handle
  }

  it.each<[string, (handle: WorkflowHandle) => Promise<unknown>, object]>([
    ['by a signal', (handle) => handle.signal(cancelSignal), { kind: 'completed', result: { outcome: 'cancelled' } }],
    [
      'by a signal with now: true',
      (handle) => handle.signal(cancelSignal, { now: true }),
      { kind: 'completed', result: { outcome: 'cancelled' } },
    ],
    ['through Temporal', (handle) => handle.cancel(), { kind: 'canceled' }],
  ])('CKS-20 stops waiting and ends as cancelled if it is cancelled %s', async (_how, cancel, expected) => {
    const handle = await startUndecided()
    const position = await bed.kube.audit.mark()

    await cancel(handle)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject(expected)
    expect(await nodeWrites(bed, position)).toEqual([])
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('CKS-20 can be paused, and rolls all nodes after it is resumed', async () => {
    const handle = await startUndecided()

    await handle.signal(pauseSignal)
    await waitUntil(async () => (await handle.query<Progress>('progress')).phase === 'paused', {
      for: 'the pause',
    })
    bed.cluster.cloud.finishOperation(bed.cluster.cloud.machine('w-2').operation ?? '')
    bed.cluster.cloud.state.delays.stopMs = 0
    await handle.signal(resumeSignal)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 2 } } })
  })
})
