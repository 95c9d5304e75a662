import { Client, Connection } from '@temporalio/client'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { NoderollClient } from '../../src/client/index.ts'
import { StubWorker, stubSpec } from '../support/temporal/stub-worker.ts'
import { startTemporal, type TemporalServer } from '../support/temporal/temporal.ts'

const TASK_QUEUE = 'long-waits'

describe('a client call that needs many long polls', () => {
  let temporal: TemporalServer
  let connection: Connection
  const warnings: string[] = []
  const warned = (warning: Error) => warnings.push(warning.name)

  beforeAll(async () => {
    process.on('warning', warned)
    // End each long poll after 50 ms. This short test then sends as many polls as a real wait of several minutes.
    temporal = await startTemporal({ dynamicConfig: { 'history.longPollExpirationInterval': '50ms' } })
    connection = await Connection.connect({ address: temporal.address })
  })
  afterAll(async () => {
    process.off('warning', warned)
    await connection.close()
    await temporal.stop()
  })

  it('reports the step that it waits for, and leaks no event listeners', async () => {
    const told: string[] = []
    let letGo: () => void = () => undefined
    const held = new Promise<void>((resolve) => {
      letGo = resolve
    })
    const worker = await StubWorker.start({
      address: temporal.address,
      namespace: 'default',
      taskQueue: TASK_QUEUE,
      activities: {
        takeLease: async () => {
          await held
          return { tookOver: false }
        },
      },
    })
    const noderoll = new NoderollClient({
      client: new Client({ connection }),
      taskQueue: TASK_QUEUE,
      onWait: (sentence) => {
        told.push(sentence)
        letGo()
      },
    })

    const released = await noderoll.releaseCluster(stubSpec('prod'))
    await worker.stop()

    expect(released).toMatchObject({ state: 'Running' })
    expect(told).toEqual(['waiting for the cleanup of prod: checking the lock of the cluster'])
    expect(warnings).toEqual([])
  })
})
