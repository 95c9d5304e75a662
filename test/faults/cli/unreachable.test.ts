import { afterAll, beforeAll, expect, it } from 'vitest'
import { CommandBed } from '../../support/rollout/command.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER } from '../../support/rollout/rollout-bed.ts'

const LARGE = { worker: { offering: 'large' } } as const

describeRollout('noderoll, while the API server of the cluster is down', { proxy: true }, (bed) => {
  let commands: CommandBed
  beforeAll(async () => {
    commands = await CommandBed.open({
      TEMPORAL_ADDRESS: bed.address,
      TEMPORAL_NAMESPACE: bed.namespace,
      NODEROLL_TASK_QUEUE: bed.taskQueue,
    })
  })
  afterAll(() => commands.close())

  /** Writes a spec file for a cluster whose API server is down. */
  async function specOfDownCluster(): Promise<string> {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    await bed.proxy.down()
    return commands.file('spec.json', bed.spec({ pools: LARGE }))
  }

  it('plan reports the refused connection within 20 seconds, and gives up after 60 seconds', async () => {
    const file = await specOfDownCluster()
    const beganAt = performance.now()
    const planning = commands.start(['plan', '--file', file])

    await planning.said('connection refused', 'stderr')
    const saidAfterMs = performance.now() - beganAt
    const { code, stdout, stderr } = await planning.ended
    const endedAfterMs = performance.now() - beganAt
    await bed.proxy.up()

    expect({ code, stdout }).toEqual({ code: 4, stdout: '' })
    expect(stderr.trim().split('\n')).toEqual([
      'noderoll: reading cluster prod',
      expect.stringMatching(/^noderoll: waiting for the plan of prod: .*could not .*connection refused/),
      expect.stringMatching(
        /^noderoll: could not read the plan of prod within 60 s: .*connection refused; fix this problem, then try again$/,
      ),
    ])
    expect(saidAfterMs).toBeLessThan(20_000)
    expect(endedAfterMs).toBeLessThan(90_000)
    const query = `TaskQueue = "${bed.taskQueue}" and ExecutionStatus = "Running"`
    for await (const left of bed.client.workflow.list({ query })) expect(left.workflowId).toBe('none')
  })

  it('start reports the refused connection, and the rollout begins when the API server is available again', async () => {
    const file = await specOfDownCluster()
    const starting = commands.start(['start', '--file', file])

    await starting.said(/waiting for the rollout of prod to begin: .*connection refused/, 'stderr')
    const early = starting.stdout
    await bed.proxy.up()

    expect(early).toBe('')
    expect(await starting.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('started') })
    expect(await bed.endOf(bed.client.workflow.getHandle(`cluster-rollout/${CLUSTER}`))).toMatchObject({
      result: { outcome: 'done' },
    })
  })
})
