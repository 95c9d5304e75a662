import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import { TAKEOVER_SECONDS } from '../../../src/api/timing.ts'
import { type ProxiedRequest, pass } from '../../support/proxy.ts'
import { pendingStep, stepsOf } from '../../support/rollout/batch-history.ts'
import { untilEvent } from '../../support/rollout/batch-nodes.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { WorkerProcess } from '../../support/rollout/worker-process.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const WORKFLOW_ID = `cluster-rollout/${CLUSTER}`
const LARGE = { worker: { offering: 'large' } }
const LEASE = /\/leases(\/noderoll)?(\?|$)/
const RECORD = /\/configmaps(\/noderoll)?(\?|$)/

const isWrite = (request: ProxiedRequest) => request.method === 'POST' || request.method === 'PUT'

useTimeSkipping()

describeRollout('a rollout whose worker or workflow is interrupted', { proxy: true }, (bed) => {
  async function expectAllRolled(names: readonly string[]): Promise<void> {
    expect(bed.acts(false)).toEqual(names.flatMap((name) => [`stop ${name}`, `setOffering ${name}`, `start ${name}`]))
    for (const node of await bed.nodes()) {
      expect([node.metadata.name, marksOf(node), node.spec.unschedulable ?? false]).toEqual([
        node.metadata.name,
        [],
        false,
      ])
    }
    expect(await bed.record()).toMatchObject({ state: 'Running' })
    expect(await bed.leaseHolder()).toBeNull()
  }

  // noderoll's first writes in a rollout, in order.
  const BEGIN_WRITES = [
    { what: 'it takes the Lease', matches: (request: ProxiedRequest) => LEASE.test(request.path), nth: 1 },
    { what: 'it sets the state Updating', matches: (request: ProxiedRequest) => RECORD.test(request.path), nth: 1 },
    {
      what: 'it stores the settings',
      matches: (request: ProxiedRequest) => RECORD.test(request.path),
      nth: 2,
    },
  ] as const

  /** Runs `then` after the API server has stored the n-th matching write, and before noderoll gets the response. */
  function onWrite({ matches, nth }: (typeof BEGIN_WRITES)[number], then: () => void): void {
    let seen = 0
    bed.proxy.on(
      (request) => isWrite(request) && matches(request) && ++seen === nth,
      () => pass({ onResponse: then }),
      { times: 1 },
    )
  }

  it.each(BEGIN_WRITES)(
    'CKS-24 is finished by the next worker if the first one is killed when $what',
    async (write) => {
      await bed.startCluster({ workers: 2 })
      const doomed = await bed.startWorkerProcess()
      onWrite(write, () => doomed.kill())

      const handle = await bed.start(bed.spec({ pools: LARGE }))
      await doomed.exited()
      await bed.startWorker()
      const end = await bed.endOf(handle)

      expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
      await expectAllRolled(['w-1', 'w-2'])
    },
  )

  it.each(BEGIN_WRITES)('CKS-24 does not block the next rollout if it is terminated when $what', async (write) => {
    await bed.startCluster({ workers: 1 })
    const doomed = await bed.startWorkerProcess()
    onWrite(write, () => doomed.kill())
    const first = await bed.start(bed.spec({ pools: LARGE }))
    await doomed.exited()
    await first.terminate('terminated by the test')
    await bed.startWorker()

    const next = await bed.startType('clusterRollout', bed.spec({ pools: LARGE }), WORKFLOW_ID, bed.skipping)
    const end = await bed.endOf(next)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    await expectAllRolled(['w-1'])
  })

  it.each([
    // `bed` does not know this worker. Temporal retries the step after the heartbeat timeout.
    { how: 'the step timed out', startDoomed: () => WorkerProcess.start(bed) },
    // `bed` knows this worker. After the kill, `bed.startWorker` resets the step.
    { how: 'the step was reset', startDoomed: () => bed.startWorkerProcess() },
  ])('CKS-24 waits for requests of earlier rollouts if its worker was killed in takeLease, and $how', async (row) => {
    await bed.startCluster({ workers: 1 })
    const doomed = await row.startDoomed()
    onWrite(BEGIN_WRITES[0], () => doomed.kill())
    const handle = await bed.startType('clusterRollout', bed.spec({ pools: LARGE }), WORKFLOW_ID, bed.skipping)
    await doomed.exited()
    await bed.startWorker()

    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done' } })
    const { events } = await handle.fetchHistory()
    const timers = events?.map((event) => Number(event.timerStartedEventAttributes?.startToFireTimeout?.seconds ?? 0))
    expect(timers).toContain(TAKEOVER_SECONDS)
  })

  it('CKS-24 stops and starts each machine exactly once if its worker is killed during a stop, a resize and a start', async () => {
    await bed.startCluster({ workers: 5, delays: { stopMs: 200, startMs: 200, changeMs: 100, bootMs: 200 } })
    const calls = ['stop', 'setOffering', 'start'] as const
    const kills = [
      ...calls.map((call, index) => ({ call, machine: `w-${index + 1}`, at: 'answer' as const })),
      { call: 'stop' as const, machine: 'w-4', at: 'arrival' as const },
    ]
    let current: WorkerProcess = await bed.startWorkerProcess()
    for (const { call, machine, at } of kills) {
      const off = bed.cluster.cloud.onRequest(
        { call, machine },
        async () => {
          off()
          current.kill()
          current = await bed.startWorkerProcess()
        },
        at,
      )
    }

    const end = await bed.endOf(await bed.start(bed.spec({ pools: LARGE, batchTimeout: '120s' })))

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', done: { count: 5 } } })
    const effective = (act: string) => bed.acts().filter((one) => one.startsWith(`${act} `))
    expect(effective('stop')).toEqual(['stop w-1', 'stop w-2', 'stop w-3', 'stop w-4', 'stop w-5'])
    expect(effective('start')).toEqual(['start w-1', 'start w-2', 'start w-3', 'start w-4', 'start w-5'])
    for (const node of await bed.nodes()) expect(marksOf(node)).toEqual([])
  }, 180_000)

  it('CKS-24 continues with the same node after an activity timed out because no worker was running', async () => {
    await bed.startCluster({ workers: 1 })
    const doomed = await bed.startWorkerProcess()
    const off = bed.cluster.cloud.onRequest({ call: 'start', machine: 'w-1' }, async () => doomed.kill(), 'answer')
    const handle = await bed.start(bed.spec({ pools: LARGE, machineTimeout: '5s', batchTimeout: '120s' }))
    const timedOut = async () => (await pendingStep(handle))?.attempt === 2
    await waitUntil(timedOut, { for: 'the start to be timed out', timeoutMs: 60_000, everyMs: 200 })
    off()

    await bed.startWorker()
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', failed: [] } })
    await expectAllRolled(['w-1'])
  })

  it('CKS-24 fails after machineTimeout if the start of a machine hangs, and does not repeat the activity', async () => {
    await bed.startCluster({ workers: 1 })
    const { cloud } = bed.cluster
    cloud.faults.add({ call: 'start', effect: { kind: 'operationNeverEnds' }, count: 1 })
    const off = cloud.onRequest({ call: 'start', machine: 'w-1' }, () => {
      off()
      cloud.faults.add({ call: 'operation', effect: { kind: 'blackHole' }, count: null })
    })
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: LARGE, machineTimeout: '4s' }))
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'OutcomeUnknown',
      message: expect.stringContaining(
        'could not start w-1: the provider did not confirm the change within machineTimeout',
      ),
      result: { failed: [{ node: 'w-1', step: 'start' }] },
    })
    expect((await stepsOf(handle)).filter(({ name }) => name === 'startMachine')).toHaveLength(1)
  })

  it('CKS-24 stops no node twice if its workflow is reset to the start of a batch while it runs', async () => {
    await bed.startCluster({ workers: 4 })
    await bed.startWorker()
    const letGoOf = { 'w-2': holdStopOf('w-2'), 'w-3': holdStopOf('w-3') }
    const handle = await bed.start(bed.spec({ pools: LARGE }))
    let current: WorkflowHandle = handle

    for (const [batch, node] of [
      [2, 'w-2'],
      [3, 'w-3'],
    ] as const) {
      const event = await waitUntil(() => startOfBatch(current, batch), {
        for: `batch ${batch}`,
        timeoutMs: 60_000,
      })
      current = await reset(current, event)
      letGoOf[node]()
    }
    const end = await bed.endOf(current)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    const stops = bed.acts(false).filter((act) => act.startsWith('stop'))
    expect(stops).toEqual(['stop w-1', 'stop w-2', 'stop w-3', 'stop w-4'])
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('CKS-24 does not restart a finished node if its workflow is reset to the middle of that batch', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const letGo = holdStopOf('w-2')
    const handle = await bed.start(bed.spec({ pools: LARGE }))
    const event = await waitUntil(() => afterActivity(handle, 'cordonNodes', 1), {
      for: 'the cordon of batch 1',
    })
    await waitUntil(() => afterActivity(handle, 'verifyHealth', 1), {
      for: 'batch 1 to end',
    })

    const again = await reset(handle, event)
    letGo()
    const end = await bed.endOf(again)

    expect(end).toMatchObject({ kind: 'completed', result: { outcome: 'done', state: 'Running' } })
    expect(bed.acts(false).filter((act) => act.startsWith('stop'))).toEqual(['stop w-1', 'stop w-2'])
  })

  it('CKS-24 changes nothing if its workflow is reset after its end, because it no longer holds the Lease', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ pools: LARGE }))
    await handle.result()
    await untilEvent(bed, 'w-2', 'NoderollGivenBack')
    const acts = bed.acts(false)
    const mark = await bed.kube.audit.mark()
    const event = await startOfBatch(handle, 2)

    const end = await bed.endOf(await reset(handle, event ?? 0))

    expect(end).toMatchObject({ kind: 'failed', type: 'LeaseLost' })
    expect(bed.acts(false)).toEqual(acts)
    await bed.kube.audit.settled()
    expect(await bed.kube.audit.writes(mark, 'noderoll')).toEqual([])
  })

  /**
   * Blocks the request to stop `machine` until the test calls the returned function. So the rollout is still running
   * when the test resets the workflow.
   */
  function holdStopOf(machine: string): () => void {
    let letGo: () => void = () => undefined
    const held = new Promise<void>((resolve) => {
      letGo = resolve
    })
    bed.cluster.cloud.onRequest({ call: 'stop', machine }, () => held, 'arrival')
    return letGo
  }

  /** Returns the event id of the workflow task that planned this batch. */
  function startOfBatch(handle: WorkflowHandle, number: number): Promise<number | undefined> {
    return afterActivity(handle, number === 1 ? 'readPlan' : 'verifyHealth', number === 1 ? 1 : number - 1)
  }

  /** Returns the event id of the workflow task that completed after the n-th activity of this type. */
  async function afterActivity(handle: WorkflowHandle, type: string, nth: number): Promise<number | undefined> {
    const { events = [] } = await bed.client.workflow.getHandle(handle.workflowId).fetchHistory()
    const scheduled = (events ?? []).filter(
      (event) => event.activityTaskScheduledEventAttributes?.activityType?.name === type,
    )
    const id = scheduled[nth - 1]?.eventId
    if (id === undefined) return undefined
    const done = (events ?? []).findIndex(
      (event) => String(event.activityTaskCompletedEventAttributes?.scheduledEventId) === String(id),
    )
    if (done < 0) return undefined
    const task = (events ?? []).slice(done).find((event) => event.workflowTaskCompletedEventAttributes != null)
    return task === undefined ? undefined : Number(task.eventId)
  }

  async function reset(handle: WorkflowHandle, eventId: number): Promise<WorkflowHandle> {
    const { runId } = await bed.client.workflowService.resetWorkflowExecution({
      namespace: bed.namespace,
      workflowExecution: { workflowId: handle.workflowId },
      workflowTaskFinishEventId: eventId as never,
      reason: 'a test',
      requestId: crypto.randomUUID(),
    })
    return bed.client.workflow.getHandle(WORKFLOW_ID, runId ?? undefined)
  }
})
