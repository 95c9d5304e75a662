import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { answer, type ProxiedRequest } from '../../support/proxy.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'
import { pausedRollout } from '../../support/rollout/story-world.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'

const CONFIG_MAP = '/api/v1/namespaces/kube-system/configmaps/noderoll'
const LARGE = { worker: { offering: 'large' } } as const

/** True if this request ends a rollout: it replaces the state `Updating` in noderoll's ConfigMap. */
function endsRollout({ method, path, body }: ProxiedRequest): boolean {
  return method === 'PUT' && path.startsWith(CONFIG_MAP) && JSON.parse(body).data.state !== 'Updating'
}

useTimeSkipping()

describeRollout('a rollout that cannot store its final state', { proxy: true }, (bed) => {
  it.each<[string, (handle: WorkflowHandle) => Promise<unknown>, RegExp, string, number]>([
    [
      'complete',
      (handle) => handle.signal('resume'),
      /^Rollout of prod finished after 1 node, but its final cleanup failed: /,
      'done',
      1,
    ],
    [
      'cancelled by a signal',
      (handle) => handle.signal('cancel', { by: 'olga' }),
      /^Rollout of prod was cancelled after 0 nodes, but its final cleanup failed: /,
      'cancelled',
      0,
    ],
    [
      'cancelled through Temporal',
      (handle) => handle.cancel(),
      /^Rollout of prod was cancelled after 0 nodes, but its final cleanup failed: /,
      'cancelled',
      0,
    ],
  ])(
    'CKS-21 fails when it is %s, and explains the fix; releaseCluster succeeds afterwards',
    async (_how, goOn, says, outcome, done) => {
      await bed.startCluster({ workers: 1 })
      await bed.startWorker()
      const handle = await pausedRollout(bed, { pools: LARGE })
      const holder = await bed.leaseHolder()
      const webhook = bed.proxy.on(
        endsRollout,
        answer(403, { kind: 'Status', status: 'Failure', reason: 'Forbidden', message: 'a webhook said no' }),
      )

      await goOn(handle)
      const end = await bed.endOf(handle)

      expect(end).toMatchObject({
        kind: 'failed',
        type: 'ReleaseIncomplete',
        message: expect.stringMatching(says),
        result: { outcome, state: null, done: { count: done } },
      })
      expect(end).toHaveProperty(
        'message',
        expect.stringMatching(/a webhook said no.*\. Fix the cause, then run noderoll release --file SPEC /),
      )
      expect((await handle.describe()).status.name).toBe('FAILED')
      expect(await bed.record()).toMatchObject({ state: 'Updating' })
      expect(await bed.leaseHolder()).toBe(holder)

      webhook.remove()
      const released = await bed.endOf(await bed.startType('releaseCluster', bed.target(), undefined, bed.skipping))

      expect(released).toMatchObject({ kind: 'completed', result: { state: 'Running', leftCordoned: [] } })
      expect(await bed.record()).toMatchObject({ state: 'Running' })
      expect(await bed.leaseHolder()).toBeNull()
      expect((await bed.nodes()).flatMap(marksOf)).toEqual([])
      expect(bed.acts().filter((act) => act.startsWith('stop'))).toHaveLength(done)
    },
  )
})
