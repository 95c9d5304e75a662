import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { pausedRollout } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const LARGE = { worker: { offering: 'large' } } as const

useTimeSkipping()

describeRollout('a failover of a replicated Temporal namespace', {}, (bed) => {
  /** Simulates a failover: the worker restarts and sees another Temporal cluster id, but the same workflows. */
  async function failOver(): Promise<void> {
    await bed.stopWorker()
    bed.temporalClusterId = 'the-standby'
    await bed.startWorker()
  }

  it('CKS-24 does not take the cluster lock away from a running rollout, which then completes', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ pools: LARGE }))
    bed.cluster.cloud.onRequest({ call: 'stop', machine: 'w-1' }, () => handle.signal('pause'), 'arrival')
    await waitUntil(async () => ((await handle.query('progress')) as Progress).phase === 'paused', {
      for: 'the pause after the first node',
    })
    const holder = await bed.leaseHolder()

    await failOver()
    await handle.signal('resume')
    const end = await bed.endOf(handle)

    expect(holder).not.toContain('the-standby')
    expect(end).toMatchObject({
      kind: 'completed',
      result: { outcome: 'done', state: 'Running', done: { count: 2 }, failed: [] },
    })
    expect(await bed.leaseHolder()).toBeNull()
    expect(await bed.record()).not.toHaveProperty('rollout')
  })

  it('CKS-23 does not allow a second rollout while the first one runs, and allows a release after its termination', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const former = await pausedRollout(bed, { pools: LARGE })
    await failOver()

    const busy = await bed.endOf(await bed.start(bed.spec({ pools: LARGE }), 'the-next'))
    await former.terminate()
    const release = await bed.startType('releaseCluster', bed.target(), undefined, bed.skipping)
    const end = await bed.endOf(release)

    expect(busy).toMatchObject({ kind: 'failed', type: 'ClusterBusy' })
    expect(end).toMatchObject({ kind: 'completed', result: { state: 'Running' } })
    expect(await bed.leaseHolder()).toBeNull()
  })
})
