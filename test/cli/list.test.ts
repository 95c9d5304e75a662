import { randomUUID } from 'node:crypto'
import { Client, Connection } from '@temporalio/client'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { NoderollClient } from '../../src/client/noderoll-client.ts'
import { CommandBed } from '../support/rollout/command.ts'
import { realTemporal } from '../support/run/parts.ts'
import { StubWorker, stubSpec } from '../support/temporal/stub-worker.ts'
import { waitUntil } from '../support/wait.ts'

const taskQueue = randomUUID()
const unserved = randomUUID()
const newCluster = () => `c-${randomUUID().slice(0, 8)}`
let client: Client
let noderoll: NoderollClient
let worker: StubWorker
let bed: CommandBed

beforeAll(async () => {
  const { address, namespace } = await realTemporal()
  client = new Client({ connection: await Connection.connect({ address }), namespace })
  noderoll = new NoderollClient({ client, taskQueue })
  worker = await StubWorker.start({ address, namespace, taskQueue })
  bed = await CommandBed.open({ TEMPORAL_ADDRESS: address, TEMPORAL_NAMESPACE: namespace })
})
afterAll(async () => {
  await worker.stop()
  await bed.close()
  await client.connection.close()
})

/** Temporal updates its list a moment after each change. */
function untilListed(cluster: string, outcomes: string) {
  const listed = async () => (await noderoll.listRollouts({ cluster })).map(({ outcome }) => outcome).join(' ')
  return waitUntil(async () => (await listed()) === outcomes, { for: outcomes })
}

it('list shows rollouts and notices with their outcomes, and no plans', async () => {
  const cluster = newCluster()
  const spec = stubSpec(cluster)
  await (await noderoll.startRollout(spec, { by: 'ada' })).result()
  await noderoll.planRollout(spec)
  worker.forget(cluster)
  const byHand = { taskQueue, workflowId: `by-hand/${cluster}`, args: [spec], signal: 'cancel', signalArgs: [] }
  await (await client.workflow.signalWithStart('clusterRollout', byHand)).result()
  const notice = await client.workflow.start('nodeNotice', {
    taskQueue: unserved,
    workflowId: `noderoll-notice/${cluster}/w-1/1`,
    memo: { cluster, node: 'w-1', type: 'Reboot' },
  })
  await untilListed(cluster, 'running cancelled done')

  const { stdout } = await bed.run(['list', cluster])
  await notice.terminate()

  expect(stdout.trimEnd().split('\n')).toEqual([
    expect.stringMatching(/^CLUSTER +RUN ID +STARTED +TOOK +OUTCOME +WHAT$/),
    expect.stringMatching(/Z +interrupted +notice Reboot for w-1$/),
    expect.stringMatching(/\d[sm] +cancelled +resize 2 nodes; 0 nodes done; workflow by-hand\//),
    expect.stringMatching(/\d[sm] +done +resize 2 nodes; by ada$/),
    '',
    'To continue an interrupted rollout, run:',
    '  noderoll worker',
  ])
  const [, runId = ''] = /^\S+ +(\w{8}) .*cancelled/m.exec(stdout) ?? []
  expect((await bed.run(['report', cluster, '--run-id', runId])).stdout).toContain(`${cluster}: cancelled`)
  expect(await noderoll.listRollouts({ cluster, limit: 1 })).toHaveLength(1)
  expect(spec).toMatchObject(await noderoll.lastTarget(cluster))
  await expect(noderoll.lastTarget(newCluster())).rejects.toThrow('--file')
})

it("the last target is that of the latest rollout, also while Temporal's list lacks it", async () => {
  const cluster = newCluster()
  const idle = new NoderollClient({ client, taskQueue: unserved })
  const startAndEnd = async (context: string): Promise<void> => {
    const { workflowId } = await idle.startRollout({ ...stubSpec(cluster), kubernetes: { context } })
    await client.workflow.getHandle(workflowId).terminate()
  }
  await startAndEnd('old')
  await untilListed(cluster, 'terminated')
  const [old] = await idle.listRollouts({ cluster })
  await startAndEnd('new')
  const list = client.workflow.list.bind(client.workflow)
  const lagging = vi.spyOn(client.workflow, 'list').mockImplementation(() => list({ query: `RunId = "${old?.runId}"` }))
  onTestFinished(() => lagging.mockRestore())

  expect(await idle.lastTarget(cluster)).toMatchObject({ kubernetes: { context: 'new' } })
})

it('the summary has the change of the plan, if the client knows it at the start', async () => {
  const cluster = newCluster()
  const actions = [{ kind: 'reboot', nodes: 2, drained: 2, values: [] }] as const
  const change = { nodes: 2, of: 3, actions, pools: [], irreversible: [] }

  const { workflowId } = await new NoderollClient({ client, taskQueue: unserved }).startRollout(stubSpec(cluster), {
    change,
  })

  const started = client.workflow.getHandle(workflowId)
  expect(await (await started.describe()).staticSummary()).toBe(`${cluster}: reboot 2 of 3 nodes`)
  await started.terminate()
})

it('list finds a continued rollout that has no memo', async () => {
  const cluster = newCluster()
  const next = { version: 2, spec: 'needs a newer noderoll worker', rollout: { spec: { target: { cluster } } } }
  const options = { taskQueue: unserved, workflowId: cluster, args: [null, next] }
  await (await client.workflow.start('clusterRollout', options)).terminate()

  expect(await untilListed(cluster, 'terminated')).toBe(true)
})

it('cancel ends a rollout that no worker has picked up, so that the next one can start', async () => {
  const cluster = newCluster()
  const stuck = await new NoderollClient({ client, taskQueue: unserved }).startRollout(stubSpec(cluster))

  expect(await bed.run(['cancel', cluster])).toMatchObject({ code: 0, stdout: expect.stringContaining('has ended') })

  await expect(stuck.result()).rejects.toMatchObject({ kind: 'cancelled' })
  await (await noderoll.startRollout(stubSpec(cluster))).result()
  await untilListed(cluster, 'done cancelled')
})
