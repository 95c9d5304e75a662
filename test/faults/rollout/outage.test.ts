import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { behindProxy, isCordoned } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout whose API server is unreachable', {}, (bed) => {
  /** Returns the current attempt number of an activity, or 0 if the activity is not pending. */
  async function attemptOf(handle: WorkflowHandle, step: string): Promise<number> {
    const { raw } = await handle.describe()
    const pending = raw.pendingActivities?.find(({ activityType }) => activityType?.name === step)
    return pending?.attempt ?? 0
  }

  it('B35, CKS-21 fails after verify.timeout, and repeats its release until the API server responds again', async () => {
    await bed.startCluster({ workers: 2 })
    const { proxy, kubernetes } = await behindProxy(bed)
    bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-1' }, () => proxy.down(), 'answer')
    await bed.startWorker()

    const handle = await bed.start(
      bed.spec({
        pools: { worker: { offering: 'large' } },
        kubernetes,
        verify: { timeout: '2s', settle: 0 },
        releaseTimeout: '24s',
      }),
    )
    await waitUntil(async () => (await attemptOf(handle, 'release')) > 1, {
      for: 'the release to be tried again',
      timeoutMs: 60_000,
    })
    const pending = {
      phase: (await handle.query<Progress>('progress')).phase,
      cordoned: isCordoned(await bed.node('w-1')),
      state: (await bed.record())?.state,
    }
    const holder = await bed.leaseHolder()
    await proxy.up()
    const end = await bed.endOf(handle)

    expect(pending).toEqual({ phase: 'releasing', cordoned: true, state: 'Updating' })
    expect(holder).toContain(handle.workflowId)
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'VerifyFailed',
      message: expect.stringMatching(
        /could not verify w-1: after 2 s \(verify.timeout\), .*connection refused[\s\S]*\nState: noderoll could not write the annotation noderoll.io\/failure/,
      ),
      result: { failed: [{ node: 'w-1', step: 'verify' }], state: 'Running' },
    })
    expect(bed.acts(false)).toEqual(['stop w-1', 'setOffering w-1', 'start w-1'])
    // noderoll's final cleanup uncordons w-1 despite the failed verification, because w-1 is ready after its restart.
    for (const node of await bed.nodes()) expect([marksOf(node), isCordoned(node)]).toEqual([[], false])
    expect(await bed.record()).toMatchObject({
      state: 'Running',
      lastError: expect.stringContaining('could not verify w-1'),
    })
    expect(await bed.leaseHolder()).toBeNull()
  })
})
