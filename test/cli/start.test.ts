import { afterAll, beforeAll, expect, it } from 'vitest'
import type { RolloutRequest } from '../../src/spec/schema.ts'
import { answer } from '../support/proxy.ts'
import { addStuckBudget } from '../support/rollout/batch-pods.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { place } from '../support/rollout/placed-pods.ts'
import { CLUSTER } from '../support/rollout/rollout-bed.ts'
import { waitUntil } from '../support/wait.ts'

const WORKFLOW = `cluster-rollout/${CLUSTER}`
const UI = 'https://temporal.example.com'

describeRollout('noderoll start', { proxy: true }, (bed) => {
  let commands: CommandBed
  beforeAll(async () => {
    commands = await CommandBed.open({
      TEMPORAL_ADDRESS: bed.address,
      TEMPORAL_NAMESPACE: bed.namespace,
      NODEROLL_TASK_QUEUE: bed.taskQueue,
      NODEROLL_UI_ADDRESS: UI,
    })
  })
  afterAll(() => commands.close())

  /** Starts a worker and a new cluster with one node, and writes a spec file for this cluster. */
  async function spec(changes: Partial<RolloutRequest> = {}): Promise<string> {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const kubernetes = { ...bed.target().kubernetes, ...changes.kubernetes }
    const pools = { worker: { offering: 'large' } }
    return commands.file('spec.json', bed.spec({ pools, drain: { timeout: '3s' }, ...changes, kubernetes }))
  }
  const end = () => bed.endOf(bed.client.workflow.getHandle(WORKFLOW))
  const lastRunId = () =>
    bed.client.workflow
      .getHandle(WORKFLOW)
      .describe()
      .then(({ runId }) => runId)
      .catch(() => null)

  async function runningTypes(): Promise<string[]> {
    const types: string[] = []
    for await (const { type } of bed.client.workflow.list({ query: 'ExecutionStatus = "Running"' })) types.push(type)
    return types
  }

  /** Its budget allows no eviction, so the plan expects the drain to fail. */
  async function addHeldPod(): Promise<void> {
    await place(bed, 'debug', { kind: 'StatefulSet', on: ['w-1'], startMs: 0 })
    await addStuckBudget(bed.kube.api, 'debug', 1)
  }

  it('warns of a predicted failure on stderr, and starts without a question if there is no terminal', async () => {
    const file = await spec()
    await addHeldPod()

    const { code, stdout, stderr } = await commands.run(['start', file, '-o', 'json'])

    expect(code).toBe(0)
    expect(Object.keys(JSON.parse(stdout))).toEqual(['kind', 'cluster', 'workflowId', 'runId', 'webUi'])
    expect(stderr).toContain('default/debug')
    expect(await end()).toMatchObject({ kind: 'failed' })
  })

  it('asks in a terminal before a predicted failure, but not in the terminal of a CI job', async () => {
    const file = await spec()
    await addHeldPod()
    const before = await lastRunId()

    const screen = commands.screen(['start', file])
    await screen.shows('[y/N]')
    screen.type('n\r')

    expect(await screen.ended).toBe(5)
    expect(await lastRunId()).toBe(before)
    // The rollout can fail before the command has seen it begin.
    expect(await commands.screen(['start', file], { CI: 'true' }).ended).toBeOneOf([0, 1])
    expect(await lastRunId()).not.toBe(before)
    expect(await end()).toMatchObject({ kind: 'failed' })
  })

  it('with --strict, neither starts nor undoes a rollout that is expected to fail', async () => {
    const file = await spec()
    expect(await commands.run(['start', file, '--strict', '--watch'])).toMatchObject({ code: 0 })
    const before = await lastRunId()
    await addHeldPod()

    const undo = await commands.run(['undo', file, '--strict', '-o', 'json'])
    const reboot = await commands.run(['start', file, '--reboot', '--strict', '--no-wait'])

    expect([undo.code, reboot.code]).toEqual([7, 7])
    expect(JSON.parse(undo.stdout)).toMatchObject({ kind: 'plan', plan: { predictedFailures: [expect.anything()] } })
    expect(await lastRunId()).toBe(before)
  })

  it('starts before a worker runs, but not with --strict, and reports a running rollout in both ways', async () => {
    await bed.startCluster({ workers: 1 })
    const file = await commands.file('spec.json', bed.spec({ pools: { worker: { offering: 'large' } } }))
    const start = (...options: string[]) => commands.run(['start', file, '--task-queue', 'no-worker-yet', ...options])
    const before = await lastRunId()

    expect(await start('--strict')).toMatchObject({ code: 4, stdout: '' })
    expect(await lastRunId()).toBe(before)
    expect(await start()).toMatchObject({ code: 0, stderr: expect.stringContaining('without a check of the plan') })
    const second = await start()

    expect(second).toMatchObject({ code: 3, stdout: '' })
    expect(await start('--strict')).toEqual(second)
    await bed.startWorker('no-worker-yet')
    expect(await end()).toMatchObject({ result: { outcome: 'done' } })
  })

  it('prints the Web UI link and the watch command when the rollout has begun', async () => {
    const file = await spec()

    const { code, stdout, stderr } = await commands.run(['start', '--file', file])

    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    const { runId } = await bed.client.workflow.getHandle(WORKFLOW).describe()
    expect(stdout.trim().split('\n')).toEqual([
      expect.stringContaining(`started ${WORKFLOW} (run `),
      `Web UI: ${UI}/namespaces/${bed.namespace}/workflows/cluster-rollout%2F${CLUSTER}/${runId}/user-metadata`,
      'To watch the rollout, run:',
      `  noderoll watch ${CLUSTER}`,
    ])
    expect(await end()).toMatchObject({ result: { outcome: 'done' } })
  })

  it('exits with 3 if the kubeconfig does not contain the context of the spec', async () => {
    const file = await spec({ kubernetes: { context: 'staging' } })

    const { code, stdout, stderr } = await commands.run(['start', '--file', file])

    expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
    expect(stderr).toContain('has no context staging')
  })

  it('exits with 3 and prints the missing permission if the API server denies access', async () => {
    const file = await spec()
    const message = 'leases "noderoll" is forbidden: User "noderoll" cannot get resource "leases" in API group ""'
    bed.proxy.on({ path: /\/leases/ }, answer(403, { kind: 'Status', code: 403, reason: 'Forbidden', message }))

    const { code, stdout, stderr } = await commands.run(['start', '--file', file, '--watch'])

    expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
    expect(stderr).toContain('cannot get resource "leases"')
  })

  it('prints the result of a spec that only stores settings', async () => {
    const file = await spec({ rollout: false })

    const { code, stdout } = await commands.run(['start', '--file', file])

    expect(code).toBe(0)
    expect(stdout).toContain(`${CLUSTER}: settings stored`)
  })

  it('returns before the rollout has begun if --no-wait is set', async () => {
    const file = await spec({ kubernetes: { context: 'staging' } })

    const { code, stdout } = await commands.run(['start', '--file', file, '--no-wait', '-o', 'json'])

    expect(code).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ kind: 'started', workflowId: WORKFLOW })
    expect(await end()).toMatchObject({ kind: 'failed' })
  })

  it('starts without a plan that takes too long, and does not cancel the rollout on Ctrl-C', async () => {
    const file = await spec()
    await bed.proxy.down()
    const starting = commands.start(['start', '--file', file])
    const isWaiting = () => starting.stderr.includes('waiting for the rollout of prod to begin')
    await waitUntil(isWaiting, { for: 'the start', timeoutMs: 90_000 })
    expect(starting.stderr).toContain('without a check of the plan')
    expect((await runningTypes()).filter((type) => type !== 'sendNotification')).toEqual(['clusterRollout'])

    starting.signal('SIGINT')

    const { code, stderr } = await starting.ended
    await bed.proxy.up()
    expect(code).toBe(130)
    expect(stderr).toContain(`the rollout of ${CLUSTER} continues; to watch it, run`)
    expect(await end()).toMatchObject({ result: { outcome: 'done' } })
  })
})
