import type { WorkflowHandle } from '@temporalio/client'
import { arrayFromPayloads, defaultPayloadConverter } from '@temporalio/common'
import { expect, it } from 'vitest'
import { progressQuery } from '../../src/api/messages.js'
import { stepsOf } from '../support/rollout/batch-history.js'
import { waitUntil } from '../support/wait.js'
import { RELEASES } from './releases.js'
import { beginAndKill, describeUpgrade, doneWith, expectEachResizedOnce, RESIZE, startWorkerOf } from './upgrade-bed.js'

/** Without a rate limit, most activities stay on the worker of their workflow. With it, any worker can get them. */
const THROUGH_THE_QUEUE = ['--activities-per-second', '50']

async function untilPaused(handle: WorkflowHandle): Promise<void> {
  await waitUntil(async () => (await handle.query(progressQuery)).phase === 'paused', {
    for: 'the pause',
    everyMs: 500,
  })
}

async function untilWorkflowTaskFails(handle: WorkflowHandle): Promise<void> {
  const hasFailed = async () =>
    (await handle.fetchHistory()).events?.some((one) => one.workflowTaskFailedEventAttributes)
  await waitUntil(hasFailed, { for: 'a failed workflow task' })
}

for (const release of RELEASES) {
  describeUpgrade('a task queue with a current worker and a worker of the release', release, (bed) => {
    it.each([
      ['current', release],
      [release, 'current'],
    ] as const)('CKS-24, K3 changes each machine once if %s begins the rollout and %s joins', async (first, second) => {
      await bed.startCluster({ workers: 4 })
      const handle = await bed.start(bed.spec(RESIZE))
      await handle.signal('pause')
      await startWorkerOf(bed, first, ...THROUGH_THE_QUEUE)
      await untilPaused(handle)
      await startWorkerOf(bed, second, ...THROUGH_THE_QUEUE)

      await handle.signal('resume')

      expect(await bed.endOf(handle)).toMatchObject(doneWith(4))
      await expectEachResizedOnce(bed)
    })

    it('CKS-24 leaves a rollout to the current workers after one of them has continued it', async () => {
      const { cloud } = await bed.startCluster()
      const spec = bed.spec({ ...RESIZE, pools: { worker: { offering: 'large' } } })
      const handle = await beginAndKill(bed, release, spec, (kill) => cloud.onRequest({ call: 'stop' }, kill))
      cloud.onRequest({ call: 'stop', machine: 'w-2' }, () => handle.signal('pause'), 'arrival')
      await bed.startWorker()
      await untilPaused(handle)
      await bed.stopWorker()
      const acts = bed.acts()
      const started = (await handle.fetchHistory()).events?.[0]?.workflowExecutionStartedEventAttributes
      expect(started?.continuedExecutionRunId).toBeTruthy()

      const old = await startWorkerOf(bed, release)
      await handle.signal('resume')
      // The old worker could also have received the first task of the continued run. This copy of the run shows that case.
      const args = arrayFromPayloads(defaultPayloadConverter, started?.input?.payloads)
      const copy = await bed.client.workflow.start('clusterRollout', {
        taskQueue: bed.taskQueue,
        workflowId: 'copy',
        args,
      })
      await Promise.all([handle, copy].map(untilWorkflowTaskFails))

      expect([bed.acts(), await stepsOf(copy)]).toEqual([acts, []])
      await copy.terminate()
      await old.end('SIGKILL')
      await bed.startWorker()
      expect(await bed.endOf(handle)).toMatchObject(doneWith(3))
      await expectEachResizedOnce(bed)
    })
  })
}
