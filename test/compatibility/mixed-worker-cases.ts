import type { WorkflowHandle } from '@temporalio/client'
import { arrayFromPayloads, defaultPayloadConverter } from '@temporalio/common'
import { expect, it } from 'vitest'
import { FROZEN_RELEASE } from '../../scripts/freeze.mjs'
import { stepsOf } from '../support/rollout/batch-history.js'
import type { RolloutBed } from '../support/rollout/rollout-bed.js'
import { waitUntil } from '../support/wait.js'
import { RELEASES, type Release } from './releases.js'
import {
  beginAndKill,
  describeUpgrade,
  doneWith,
  expectEachResizedOnce,
  RESIZE,
  startWorkerOf,
  untilPaused,
} from './upgrade-bed.js'

/** Without a rate limit, most activities stay on the worker of their workflow. With it, any worker can get them. */
const THROUGH_THE_QUEUE = ['--activities-per-second', '50']

async function untilWorkflowTaskFails(handle: WorkflowHandle): Promise<void> {
  const hasFailed = async () =>
    (await handle.fetchHistory()).events?.some((one) => one.workflowTaskFailedEventAttributes)
  await waitUntil(hasFailed, { for: 'a failed workflow task' })
}

async function expectNoStepInCopy({ client, taskQueue }: RolloutBed, args: unknown[]): Promise<void> {
  const copy = await client.workflow.start('clusterRollout', { taskQueue, workflowId: 'copy', args })
  await untilWorkflowTaskFails(copy)
  expect(await stepsOf(copy)).toEqual([])
  await copy.terminate()
}

/** Each step that a release does not know fails on its worker, and waits for a retry. So old releases take minutes. */
export function describeMixedWorkers(release: Release): void {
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

    // Later releases run the same generation of the workflow, so they hand nothing over.
    if (RELEASES.indexOf(release) > RELEASES.indexOf(FROZEN_RELEASE)) return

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
      await untilWorkflowTaskFails(handle)
      // The old worker could also have received the first task of the continued run. This copy of the run shows that
      // case. The frozen release can read its own state: it goes on, and hands the rollout over again later.
      const args = arrayFromPayloads(defaultPayloadConverter, started?.input?.payloads)
      if (release !== FROZEN_RELEASE) await expectNoStepInCopy(bed, args)

      expect(bed.acts()).toEqual(acts)
      await old.end('SIGKILL')
      await bed.startWorker()
      expect(await bed.endOf(handle)).toMatchObject(doneWith(3))
      await expectEachResizedOnce(bed)
    })
  })
}
