import { expect, it, onTestFinished } from 'vitest'
import { commandsFor, RESIZE } from '../rollout/temporal/scenes.ts'
import { TEST_ACCESS } from '../support/rollout/access.ts'
import type { CommandProcess } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'
import { TemporalProxy } from '../support/temporal/temporal-proxy.ts'

const DOWN = { code: 14, message: 'no healthy upstream' }
const DENIED = { code: 7, message: 'Request unauthorized.' }

interface Setup {
  readonly proxy: TemporalProxy
  writeKey(key: string): Promise<string>
  start(): CommandProcess
}

describeRollout('a worker that runs for months', {}, (bed) => {
  async function setUp(): Promise<Setup> {
    const proxy = await TemporalProxy.start(bed.address)
    onTestFinished(() => proxy.stop())
    const commands = await commandsFor(bed, proxy.address)
    const writeKey = (key: string): Promise<string> => commands.file('api-key', `${key}\n`)
    const env = {
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', TEST_ACCESS),
      NODEROLL_TEMPORAL_API_KEY_FILE: await writeKey('first-key'),
      NODEROLL_SUPERVISED: 'true',
      TEMPORAL_API_KEY: 'first-key',
      TEMPORAL_TLS: 'false',
    }
    return { proxy, writeKey, start: () => commands.start(['worker', '--task-queue', bed.taskQueue], env) }
  }

  it('takes up a renewed API key without a restart, and keeps its key while the new one is wrong', async () => {
    const { proxy, writeKey, start } = await setUp()
    proxy.apiKeys = ['first-key']
    const worker = start()
    await bed.startCluster({ workers: 1 })
    await worker.said('Worker started', 'stderr')
    await writeKey('wrong-key')
    await worker.said('keeping the old ones', 'stderr')

    proxy.apiKeys = ['second-key']
    proxy.answer(/Poll/, DENIED)
    proxy.pass()
    await writeKey('second-key')

    expect(await bed.roll(RESIZE)).toMatchObject({ result: { outcome: 'done', done: { count: 1 } } })
    worker.signal('SIGTERM')
    expect(await worker.ended).toMatchObject({ code: 0, stderr: expect.not.stringMatching(/(first|second|wrong)-key/) })
  })

  it('waits for Temporal at its start, and can be stopped meanwhile', async () => {
    const { proxy, start } = await setUp()
    proxy.answer(/./, DOWN)
    const [stays, leaves] = [start(), start()]
    for (const worker of [stays, leaves]) await worker.said('Waiting for Temporal', 'stderr')

    leaves.signal('SIGTERM')
    expect(await leaves.ended).toMatchObject({ code: 0 })
    proxy.pass()

    await stays.said('Worker started', 'stderr')
  })

  it('exits if Temporal keeps denying its calls, or only one kind of poll, but outlasts an outage', async () => {
    const faults = [
      [/./, DOWN],
      [/./, DENIED],
      [/PollActivity/, DENIED],
      [/PollWorkflow/, DENIED],
    ] as const
    const workers: CommandProcess[] = []
    for (const [calls, fault] of faults) {
      const { proxy, start } = await setUp()
      const worker = start()
      await worker.said('Worker started', 'stderr')
      proxy.answer(calls, fault)
      workers.push(worker)
    }
    const [inOutage, ...denied] = workers

    for (const worker of denied)
      expect(await worker.ended).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('the worker stopped before'),
      })
    expect(await Promise.race([inOutage?.ended, 'runs'])).toBe('runs')
  })
})
