import { getEventListeners } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import type { ServerResponse } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MockActivityEnvironment } from '@temporalio/testing'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type Attempt, attempting } from '../../src/activities/run/attempt.ts'
import { KubernetesApi } from '../../src/providers/kubernetes/client/api.ts'
import { SimulatedMachines } from '../../src/providers/simulated/machines.ts'
import { json, type StandIn, standIn, writeKubeconfig } from '../support/kubernetes/stand-in.ts'

/** The highest allowed value of `drain.parallelEvictions`. */
const AT_ONCE = 200

describe('the abort signal of an activity attempt', () => {
  const warnings: Error[] = []
  const heard = (warning: Error) => warnings.push(warning)
  let waiting: ServerResponse[]
  let server: StandIn
  let folder: string

  beforeEach(async () => {
    warnings.length = 0
    process.on('warning', heard)
    waiting = []
    // The server responds only after all requests have arrived. So all requests use the abort signal at the same time.
    server = await standIn((_path, outgoing) => {
      waiting.push(outgoing)
      if (waiting.length === AT_ONCE) for (const one of waiting) json(one, {})
    })
    folder = await mkdtemp(join(tmpdir(), 'attempt-'))
  })
  afterEach(async () => {
    process.off('warning', heard)
    await server.stop()
    await rm(folder, { recursive: true })
  })

  /**
   * Sends many requests in parallel. Returns the number of remaining abort listeners, and the warnings from Node.js.
   */
  async function traceOf(request: (attempt: Attempt) => Promise<unknown>) {
    const environment = new MockActivityEnvironment()
    const step = () =>
      attempting(
        'w-1',
        async (attempt) => {
          await Promise.all(Array.from({ length: AT_ONCE }, () => request(attempt)))
          return getEventListeners(attempt.signal, 'abort').length
        },
        { seconds: 60 },
      )
    const listening = (await environment.run(step)) as number
    // Wait for the warning, because Node.js emits it one tick later.
    await new Promise((resolve) => setImmediate(resolve))
    return { listening, warnings: warnings.map(String) }
  }

  it('supports 200 parallel requests to the API server without warnings or leftover listeners', async () => {
    const api = new KubernetesApi(await writeKubeconfig(folder, { server: server.url }))
    const call = { doing: 'ask', path: '/version' }

    const left = await traceOf(({ signal }) => api.call(call, signal))

    await api.close()
    expect(server.requests).toHaveLength(AT_ONCE)
    expect(left).toEqual({ listening: 0, warnings: [] })
  })

  it('supports 200 parallel requests to the cloud provider without warnings or leftover listeners', async () => {
    const machines = new SimulatedMachines({ url: server.url, cluster: 'prod' })

    const left = await traceOf(({ signal }) => machines.get('m-1', signal).catch(() => null))

    expect(server.requests).toHaveLength(AT_ONCE)
    expect(left).toEqual({ listening: 0, warnings: [] })
  })
})

describe('the heartbeats of an activity attempt', () => {
  it.each([
    ['none if the attempt began immediately', 0, 0],
    ['one if the attempt began late, because Temporal may have started another attempt', 11_000, 1],
  ])('number at the start: %s', async (_, lateMs, expected) => {
    const environment = new MockActivityEnvironment({
      currentAttemptScheduledTimestampMs: Date.now() - lateMs,
    })
    let beats = 0
    environment.on('heartbeat', () => beats++)

    await environment.run(() => attempting('w-1', async (attempt) => attempt.mayStillAct(), { seconds: 60 }))

    expect(beats).toBe(expected)
  })
})
