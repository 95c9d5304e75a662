import { randomUUID } from 'node:crypto'
import { Client, Connection } from '@temporalio/client'
import { NativeConnection, Worker } from '@temporalio/worker'
import { expect, it, onTestFinished } from 'vitest'
import { waitForWorkflow } from '../../src/client/wait-for-workflow.ts'
import { realTemporal } from '../support/run/parts.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import '../support/temporal/quiet-runtime.ts'
import { stubSpec } from '../support/temporal/stub-worker.ts'
import { waitUntil } from '../support/wait.ts'

const PAST_THE_LIMIT = { limitMs: 0, onWait: () => undefined }

/** Starts a plan whose first step stays in the task queue, because its worker runs no activities. */
async function queuedPlan() {
  const { address, namespace } = await realTemporal()
  const taskQueue = randomUUID()
  const client = new Client({ connection: await Connection.connect({ address }), namespace })
  const connection = await NativeConnection.connect({ address })
  const workflow = await client.workflow.start('planRollout', {
    taskQueue,
    workflowId: taskQueue,
    args: [stubSpec('prod')],
  })
  onTestFinished(async () => {
    await workflow.terminate()
    await Promise.all([client.connection.close(), connection.close()])
  })
  const options = { connection, namespace, taskQueue, workflowBundle: await workflowBundle(), debugMode: true }
  const isQueued = async () => (await workflow.describe()).raw.pendingActivities?.length === 1
  await (await Worker.create(options)).runUntil(waitUntil(isQueued, { for: 'the first step' }))
  return workflow
}

it('does not give up on a long wait because a step has just entered the task queue', async () => {
  let polls = 0

  const waited = await waitForWorkflow(await queuedPlan(), { ...PAST_THE_LIMIT, isReached: () => ++polls > 1 })

  expect(waited).toEqual({ kind: 'reached' })
})

it('reports a missing worker if a step stays in the task queue', async () => {
  const waited = await waitForWorkflow(await queuedPlan(), PAST_THE_LIMIT)

  expect(waited).toEqual({
    kind: 'noWorker',
    why: 'no worker takes the next step; start a worker with: noderoll worker',
  })
})
