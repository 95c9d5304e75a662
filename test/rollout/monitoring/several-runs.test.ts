import { expect, it, onTestFinished } from 'vitest'
import { NoderollClient, type RolloutReport } from '../../../src/client/index.ts'
import { exposition } from '../../../src/worker/metrics/exposition.ts'
import { WorkflowReader } from '../../../src/worker/metrics/workflow-reader.ts'
import { startReceiver } from '../../support/endpoints/receiver.ts'
import { CommandBed } from '../../support/rollout/command.ts'
import { RolloutBed } from '../../support/rollout/rollout-bed.ts'
import { startTemporal } from '../../support/temporal/temporal.ts'
import { waitUntil } from '../../support/wait.ts'

it('notifications, metrics and the report cover all runs of a rollout', async () => {
  const temporal = await startTemporal({
    suggestContinueAsNew: 60,
    // Otherwise, the server deletes a run only after its next checkpoint.
    dynamicConfig: { 'history.transferProcessorEnsureCloseBeforeDelete': false },
  })
  const bed = await RolloutBed.open({ temporal })
  const receiver = await startReceiver()
  const commands = await CommandBed.open({ TEMPORAL_ADDRESS: temporal.address })
  onTestFinished(async () => {
    await bed.clean()
    await Promise.all([bed.close(), receiver.close(), commands.close()])
    await temporal.stop()
  })
  bed.access = { ...bed.access, namedEndpoints: { tickets: receiver.webhook } }
  await bed.startCluster({ workers: 2 })
  await bed.startWorker()
  const { client, taskQueue } = bed
  const reader = new WorkflowReader(client, taskQueue)
  const untilMetrics = (...parts: string[]): Promise<string> =>
    waitUntil(
      async () => {
        const text = exposition(await reader.read()).replaceAll(',noderoll_cluster="prod"', '')
        return parts.every((part) => text.includes(part)) && text
      },
      { for: parts.join() },
    )
  const untilCall = (type: string) =>
    waitUntil(() => receiver.calls.find(({ body }) => body.type === type), { for: type, timeoutMs: 180_000 })

  const stages = [
    { nodes: 1, soak: 3 },
    { nodes: '100%', approval: true },
  ]
  const handle = await bed.start({
    ...bed.spec({ pools: { worker: { offering: 'large' } }, notify: ['tickets'] }),
    stages,
    checkInterval: 1,
  })
  const rollout = new NoderollClient({ client, taskQueue }).rollout('prod')

  const holds = [{ kind: 'soak' }, { kind: 'approval' }]
  const asked = await untilCall('rollout.needsApproval')
  const { hold } = await rollout.progress()
  expect(asked.body.data.lines).toContain(`To approve, run: ${hold?.command}`)
  await untilMetrics('hold_start_timestamp_seconds{cluster="prod",kind="approval"}', 'state="done"} 1\n')
  expect(await rollout.report()).toMatchObject({ outcome: 'running', holds })
  await handle.executeUpdate('approve', { args: [{ stage: hold?.stage, by: 'ops' }] })
  await untilCall('rollout.done')

  const metrics = await untilMetrics(
    'status="done"} 1\n',
    'step_duration_seconds_count{cluster="prod",step="drain"} 2\n',
  )
  expect(metrics).not.toMatch(/noderoll_(hold|node_step|machine_off)/)
  expect(new Set(receiver.calls.map(({ id }) => id)).size).toBe(3)
  await bed.stopWorker()
  const report: RolloutReport = JSON.parse((await commands.run(['report', 'prod', '-o', 'json'])).stdout)
  const node = { outcome: 'done', changes: ['offering small → large'] }
  expect(report).toMatchObject({
    outcome: 'done',
    isComplete: true,
    nodes: [node, node],
    holds,
  })
  expect(report.commands).toMatchObject([
    { command: 'start' },
    { command: expect.stringMatching(/^approve/), by: 'ops' },
  ])
  expect(Date.parse(report.holds[1]?.end ?? '')).toBeLessThanOrEqual(Date.parse(report.nodes[1]?.start ?? ''))
  const [first = '', ...later] = report.runIds
  expect(later).not.toEqual([])
  expect((await commands.run(['report', 'prod', '--run-id', first, '--html'])).stdout).toContain('<dd>2 done</dd>')

  await bed.workflows.replay()
  const workflowExecution = { workflowId: handle.workflowId, runId: first }
  await client.workflowService.deleteWorkflowExecution({ namespace: bed.namespace, workflowExecution })
  await waitUntil(async () => !(await rollout.report()).isComplete, { for: 'the deletion', timeoutMs: 180_000 })
  expect((await commands.run(['report', 'prod'])).stdout).toMatch(
    /^# Rollout of prod: done\n.*is incomplete.*\| w-2 \|/s,
  )
})
