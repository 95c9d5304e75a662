import { fileURLToPath } from 'node:url'
import { Client, Connection } from '@temporalio/client'
import { NativeConnection, Worker } from '@temporalio/worker'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { realTemporal, useTimeSkipping } from '../run/parts.ts'
import type { pause } from './pause.workflow.ts'
import './quiet-runtime.ts'
import { startTemporal } from './temporal.ts'
import { TemporalProxy } from './temporal-proxy.ts'
import { timeSkippingConnection } from './time-skipping.ts'

useTimeSkipping()

describe('the Temporal test server', () => {
  let connection: Connection
  let native: NativeConnection
  let worker: Worker
  let running: Promise<void>
  let namespace: string
  const taskQueue = 'testbed'

  beforeAll(async () => {
    const temporal = await realTemporal()
    namespace = temporal.namespace
    const { address } = temporal
    connection = timeSkippingConnection(address)
    native = await NativeConnection.connect({ address })
    const workflowsPath = fileURLToPath(new URL('./pause.workflow.ts', import.meta.url))
    worker = await Worker.create({ connection: native, namespace, taskQueue, workflowsPath, debugMode: true })
    running = worker.run()
  })

  afterAll(async () => {
    worker.shutdown()
    await running
    await native.close()
    await connection.close()
  })

  it('skips time for workflows that were started through the time-skipping interceptor', async () => {
    const client = new Client({ connection, namespace })
    const options = { taskQueue, workflowId: 'skips', args: [6 * 3_600_000] as [number] }
    const paused = await client.workflow.execute<typeof pause>('pause', options)

    // Without time skipping, the test would reach its time limit first.
    expect(paused).toBeGreaterThanOrEqual(6 * 3_600_000)
  })

  it('retries a start that loses its connection, and still skips time', async () => {
    const proxy = await TemporalProxy.start((await realTemporal()).address)
    onTestFinished(() => proxy.stop())
    const unsteady = timeSkippingConnection(proxy.address)
    onTestFinished(() => unsteady.close())
    await unsteady.ensureConnected()
    proxy.answer(/StartWorkflowExecution/, { code: 14, message: 'Connection dropped' })
    setTimeout(() => proxy.pass(), 500)

    const options = { taskQueue, workflowId: 'retried', args: [6 * 3_600_000] as [number] }
    const paused = await new Client({ connection: unsteady, namespace }).workflow.execute<typeof pause>(
      'pause',
      options,
    )

    expect(paused).toBeGreaterThanOrEqual(6 * 3_600_000)
  })

  it('skips no time for workflows that were started without the interceptor', async () => {
    const { address } = await realTemporal()
    const plain = await Connection.connect({ address })
    const client = new Client({ connection: plain, namespace })
    const pauses: number[] = []
    for (let time = 0; time < 2; time++) {
      const options = { taskQueue, workflowId: `waits-${time}`, args: [200] as [number] }
      pauses.push(await client.workflow.execute<typeof pause>('pause', options))
    }
    await plain.close()

    // Each workflow sleeps for 200 ms.
    expect(Math.min(...pauses)).toBeGreaterThanOrEqual(200)
  })

  it('keeps workflows over a restart if it is persistent, and creates the requested namespaces', async () => {
    const server = await startTemporal({ persistent: true, namespaces: ['prod'], suggestContinueAsNew: 60 })
    try {
      if (!server.process) return
      const start = { taskQueue: 'unused', workflowId: 'kept', args: [1] as [number] }
      const before = await Connection.connect({ address: server.address })
      await new Client({ connection: before, namespace: 'prod' }).workflow.start<typeof pause>('pause', start)
      await before.close()
      await server.process.restart()
      const after = await Connection.connect({ address: server.address })
      const kept = await new Client({ connection: after, namespace: 'prod' }).workflow.getHandle('kept').describe()
      await after.close()

      expect(kept.status.name).toBe('RUNNING')
    } finally {
      await server.stop()
    }
  })
})
