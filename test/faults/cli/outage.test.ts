import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { CommandBed } from '../../support/rollout/command.ts'
import { StubWorker, stubSpec } from '../../support/temporal/stub-worker.ts'
import { startTemporal, type TemporalServer } from '../../support/temporal/temporal.ts'

describe('noderoll watch, while Temporal is down', () => {
  let temporal: TemporalServer
  let bed: CommandBed
  let worker: StubWorker

  beforeAll(async () => {
    temporal = await startTemporal({ persistent: true })
    bed = await CommandBed.open({ TEMPORAL_ADDRESS: temporal.address, NODEROLL_TASK_QUEUE: 'outage' })
    worker = await StubWorker.start({ address: temporal.address, namespace: 'default', taskQueue: 'outage' })
  })
  afterAll(async () => {
    await worker.stop()
    await bed.close()
    await temporal.stop()
  })

  it('reports the outage once, and continues when Temporal is available again', async () => {
    worker.closeGate()
    const file = await bed.file('spec.json', stubSpec('prod'))
    const watching = bed.start(['start', '--file', file, '--watch'])
    await watching.said('w-1 drain')
    const screen = bed.screen(['watch', 'prod'])
    await screen.shows(/w-1 +drain/)

    await temporal.process?.kill()
    await watching.said('Temporal did not respond', 'stderr')
    // While Temporal is unavailable, the screen must show the error message and exactly one table.
    await screen.shows(
      (lines) =>
        lines.some((line) => line.includes('Temporal did not respond')) &&
        lines.filter((line) => /^NODE/.test(line)).length === 1,
    )
    expect(screen.everything().filter((line) => /^NODE/.test(line))).toHaveLength(1)
    await temporal.process?.restart()
    worker.openGate()

    const { code, stdout, stderr } = await watching.ended
    expect(code).toBe(0)
    expect(stderr.match(/did not respond/g)).toHaveLength(1)
    expect(stdout).toContain('prod: done, 2 nodes rolled')
    expect(await screen.ended).toBe(0)
    await screen.shows('prod: done, 2 nodes rolled')
    expect(screen.everything().filter((line) => /^NODE/.test(line))).toHaveLength(0)
    // The Temporal server may lose a task when it stops, and retries this task only after a timeout. So allow 120 s.
  }, 120_000)
})
