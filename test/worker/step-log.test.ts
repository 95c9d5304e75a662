import { tmpdir } from 'node:os'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { addStuckBudget, runWorkload } from '../support/rollout/batch-pods.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { workflowBundle } from '../support/temporal/bundle.ts'

describeRollout('the log of a worker', {}, (bed) => {
  let commands: CommandBed
  beforeAll(async () => {
    commands = await CommandBed.open()
  })
  afterAll(() => commands.close())

  it('contains one line for each step of each node, with the reason of a failure', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-2' })
    await addStuckBudget(bed.kube.api, 'web', 1)
    const access = { kubeconfigs: [tmpdir()], urls: [bed.cluster.access.url] }
    const worker = commands.start(['worker', '--task-queue', bed.taskQueue, '--namespace', bed.namespace], {
      TEMPORAL_ADDRESS: bed.address,
      NODEROLL_WORKFLOW_BUNDLE: (await workflowBundle()).codePath,
      NODEROLL_ACCESS_FILE: await commands.file('access.yaml', access),
    })

    const end = await bed.roll({
      pools: { worker: { offering: 'large', maxUnavailable: 1 } },
      drain: { timeout: '3s' },
    })
    worker.signal('SIGTERM')
    await worker.ended

    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked' })
    const lines = worker.stderr.trim().split('\n')
    const steps = lines.map((line) => JSON.parse(line)).filter((entry) => 'step' in entry)
    expect(steps.map(({ message }) => message)).toEqual([
      'cordon of w-1: cordoned',
      'drain of w-1: done',
      'stop of w-1: stopped',
      'resize of w-1: done',
      'start of w-1: running',
      'verify of w-1: done',
      'uncordon of w-1: done',
      'cordon of w-2: cordoned',
      // The pod needs its node, so it goes in a second drain.
      'drain of w-2: done',
      'drain of w-2: failed',
      'putBack of w-2: restored',
    ])
    expect(steps[9]).toMatchObject({
      ...{ level: 'INFO', cluster: 'prod', node: 'w-2', step: 'drain', outcome: 'failed' },
      reason: expect.stringContaining('web'),
    })
    expect(steps[9].seconds).toBeGreaterThanOrEqual(3)
    expect(steps[9].seconds).toBeLessThan(30)
  })
})
