import { randomUUID } from 'node:crypto'
import { Client, Connection } from '@temporalio/client'
import { expect, it, onTestFinished } from 'vitest'
import { NoderollClient, RolloutHandle } from '../../src/client/index.js'
import { realTemporal } from '../support/run/parts.js'
import { StubWorker, stubSpec } from '../support/temporal/stub-worker.js'

it('a program can still call hasWorker of the client, and create a handle with four arguments', async () => {
  const temporal = await realTemporal()
  const connection = await Connection.connect({ address: temporal.address })
  onTestFinished(() => connection.close())
  const client = new Client({ connection, namespace: temporal.namespace })
  const taskQueue = randomUUID()
  const noderoll = new NoderollClient({ client, taskQueue })
  expect(await noderoll.hasWorker()).toBe(false)
  const worker = await StubWorker.start({ ...temporal, taskQueue })
  onTestFinished(() => worker.stop())
  const { cluster, workflowId, runId } = await noderoll.startRollout(stubSpec(`c-${taskQueue.slice(0, 8)}`))

  const handle = new RolloutHandle(client, cluster, workflowId, runId)

  expect(await handle.result()).toMatchObject({ cluster, outcome: 'done' })
  expect(await noderoll.hasWorker()).toBe(true)
})
