import { randomUUID } from 'node:crypto'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { CommandBed, type CommandProcess } from '../../support/rollout/command.ts'
import { realTemporal } from '../../support/run/parts.ts'
import { StubWorker, stubSpec } from '../../support/temporal/stub-worker.ts'
import { type Fault, TemporalProxy } from '../../support/temporal/temporal-proxy.ts'

const EXPIRED: Fault = { code: 16, message: 'Jwt is expired' }
const WEDGED: Fault = { code: 9, message: 'Unable to query workflow due to Workflow Task in failed state.' }

describe('noderoll watch, if Temporal returns errors', () => {
  let proxy: TemporalProxy
  let bed: CommandBed
  let worker: StubWorker
  const taskQueue = randomUUID()

  beforeAll(async () => {
    const temporal = await realTemporal()
    proxy = await TemporalProxy.start(temporal.address)
    bed = await CommandBed.open({
      TEMPORAL_ADDRESS: proxy.address,
      TEMPORAL_NAMESPACE: temporal.namespace,
      NODEROLL_TASK_QUEUE: taskQueue,
    })
    worker = await StubWorker.start({ ...temporal, taskQueue })
  })
  afterEach(() => {
    proxy.pass()
    worker.openGate()
  })
  afterAll(async () => {
    await bed?.close()
    await worker?.stop()
    await proxy?.stop()
  })

  /** Runs `noderoll start --watch` and waits until the rollout drains its first node. */
  async function watch(): Promise<CommandProcess> {
    worker.closeGate()
    const cluster = `c-${randomUUID().slice(0, 8)}`
    const file = await bed.file(`${cluster}.json`, stubSpec(cluster))
    const watching = bed.start(['start', '--file', file, '--watch'])
    await watching.said('w-1 drain')
    return watching
  }

  it('exits with 4 if the API key has expired', async () => {
    const watching = await watch()

    proxy.answer(/./, EXPIRED)

    const { code, stdout, stderr } = await watching.ended
    expect(code).toBe(4)
    expect(stderr).toMatch(/^noderoll: Temporal denied access \(.+\); .*check the namespace, TEMPORAL_API_KEY/)
    expect(stdout).not.toContain('failed')
  })

  it('exits with 4 if the namespace does not exist', async () => {
    const { code, stderr } = await bed.run(['watch', 'prod', '--namespace', 'nope'])

    expect(code).toBe(4)
    expect(stderr).toMatch(/^noderoll: Temporal has no namespace nope; correct the name/)
  })

  it('exits with 4 on a permanent error, not with the code of a failed rollout', async () => {
    const watching = await watch()

    proxy.answer(/./, { code: 12, message: 'unknown method' })

    const { code, stderr } = await watching.ended
    expect(code).toBe(4)
    expect(stderr).toMatch(/Temporal returned an error \(unknown method\)\n$/)
  })

  it.each([
    ['cancels each call', { code: 1, message: 'RST_STREAM' }],
    ['returns an internal error', { code: 13, message: 'no healthy upstream' }],
  ])('continues to watch, and reports one error, while a proxy in front of Temporal %s', async (_, fault) => {
    const watching = await watch()

    proxy.answer(/./, fault)
    await watching.said(`Temporal returned a temporary error (${fault.message})`, 'stderr')
    proxy.pass()
    worker.openGate()

    const { code, stderr } = await watching.ended
    expect(code).toBe(0)
    expect(stderr.match(/temporary error/g)).toHaveLength(1)
  })

  it('reports once that the workflow is stuck if its workflow tasks fail', async () => {
    const watching = await watch()

    proxy.answer(/^QueryWorkflow$/, WEDGED)
    await watching.said('is stuck: its workflow task fails on the workers; read the logs of the workers', 'stderr')
    proxy.pass()
    worker.openGate()

    const { code, stdout, stderr } = await watching.ended
    expect(code).toBe(0)
    expect(stderr.match(/is stuck/g)).toHaveLength(1)
    expect(stdout).toContain('done, 2 nodes rolled')
  })
})
