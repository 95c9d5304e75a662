import { randomUUID } from 'node:crypto'
import { Client, Connection, type WorkflowClientInterceptor } from '@temporalio/client'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { NoderollClient, NoderollError, type RolloutRequest } from '../../src/client/index.ts'
import { realTemporal } from '../support/run/parts.ts'
import { refusing, StubWorker, stubSpec } from '../support/temporal/stub-worker.ts'
import { waitUntil } from '../support/wait.ts'

describe('the TypeScript client', () => {
  let temporal: Awaited<ReturnType<typeof realTemporal>>
  let connection: Connection
  let client: Client
  let taskQueue: string
  let noderoll: NoderollClient
  let worker: StubWorker | null = null

  beforeAll(async () => {
    temporal = await realTemporal()
    connection = await Connection.connect({ address: temporal.address })
    client = new Client({ connection, namespace: temporal.namespace })
  })
  afterEach(async () => {
    vi.useRealTimers()
    await worker?.stop()
    worker = null
  })
  afterAll(() => connection.close())

  /** Starts a worker with its own task queue and cluster name, so that tests do not affect each other. */
  async function begin(activities: Parameters<typeof StubWorker.start>[0]['activities'] = {}) {
    taskQueue = randomUUID()
    noderoll = new NoderollClient({ client, taskQueue })
    worker = await StubWorker.start({ ...temporal, taskQueue, activities })
    return { worker, cluster: `c-${randomUUID().slice(0, 8)}` }
  }

  const errorOf = (promise: Promise<unknown>): Promise<NoderollError> =>
    promise.then(
      () => {
        throw new Error('it should have failed')
      },
      (error: unknown) => error as NoderollError,
    )

  it('starts a rollout, and returns its result, progress and plan', async () => {
    const { cluster } = await begin()

    const rollout = await noderoll.startRollout(stubSpec(cluster), { by: 'ci' })
    const result = await rollout.result()

    expect(rollout.workflowId).toBe(`cluster-rollout/${cluster}`)
    expect(result).toMatchObject({ cluster, outcome: 'done', done: { count: 2, names: ['w-1', 'w-2'] } })
    expect(await rollout.progress()).toMatchObject({ phase: 'ended', done: { count: 2 } })
    expect(await rollout.plan()).toMatchObject({ order: [{ pool: 'worker', nodeCount: 2 }], nodeCount: 2 })
    const described = await client.workflow.getHandle(rollout.workflowId).describe()
    expect(described.memo).toEqual({ cluster, by: 'ci', change: 'resize 2 nodes' })
    expect(await described.staticSummary()).toBe(`roll ${cluster}: worker`)
    expect(await described.staticDetails()).toContain('- pool worker: offering large; at most 1 of its nodes at a time')
    expect(await described.staticDetails()).toContain('started by ci')
  })

  it('refuses a second rollout of a cluster, and the first one completes', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const first = await noderoll.startRollout(stubSpec(cluster))

    const error = await errorOf(noderoll.startRollout(stubSpec(cluster)))

    expect(error).toBeInstanceOf(NoderollError)
    expect(error.kind).toBe('busy')
    expect(error.message).toContain(`cluster-rollout/${cluster}`)
    stub.openGate()
    expect(await first.result()).toMatchObject({ outcome: 'done' })
  })

  it('reports all mistakes of a spec, and starts no workflow', async () => {
    const { worker: stub, cluster } = await begin()
    const wrong = {
      ...stubSpec(cluster),
      pools: { worker: { maxUnavailable: -1, offerings: ['large'] } },
      batchTimeout: 'soon',
    } as unknown as RolloutRequest

    const error = await errorOf(noderoll.startRollout(wrong))

    expect(error.kind).toBe('invalidSpec')
    expect(error.problems.map((problem) => problem.where).sort()).toEqual([
      'batchTimeout',
      'pools.worker.maxUnavailable',
      'pools.worker.offerings',
    ])
    expect(stub.calls).toEqual([])
    expect((await errorOf(noderoll.rollout(cluster).result())).kind).toBe('notFound')
  })

  it('pauses and resumes a rollout, and changes its maxUnavailable', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const rollout = await noderoll.startRollout(stubSpec(cluster))
    await waitUntil(() => stub.calls.includes('drainNode w-1'), { for: 'the first drain' })

    await rollout.pause()
    const inForce = await rollout.setMaxUnavailable({ pool: 'worker', maxUnavailable: '50%' })
    stub.openGate()
    await waitUntil(async () => (await rollout.progress()).phase === 'paused', { for: 'the pause' })

    expect(stub.calls).not.toContain('drainNode w-2')
    expect(inForce.inForce).toContain('worker')
    await rollout.resume()
    expect(await rollout.result()).toMatchObject({ outcome: 'done' })
    expect(stub.positions.at(-1)?.maxUnavailable).toEqual({ worker: { percent: 50 } })
  })

  it('cancels a rollout after the current batch, and the result shows who cancelled it', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const rollout = await noderoll.startRollout(stubSpec(cluster))
    await waitUntil(() => stub.calls.includes('drainNode w-1'), { for: 'the first drain' })

    await rollout.cancel({ by: 'ada' })
    stub.openGate()

    const result = await rollout.result()
    expect(result).toMatchObject({ outcome: 'cancelled', done: { names: ['w-1'] } })
    expect(result.lastError).toContain('cancelled by ada')
  })

  it('cancels a rollout immediately, and undoes a batch that has not stopped a machine', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const rollout = await noderoll.startRollout(stubSpec(cluster))
    await waitUntil(() => stub.calls.includes('drainNode w-1'), { for: 'the first drain' })

    await rollout.cancel({ now: true })

    expect(await rollout.result()).toMatchObject({ outcome: 'cancelled', done: { count: 0 } })
    expect(stub.calls).toContain('undoNodes')
    expect(stub.calls).not.toContain('stopMachine w-1')
  })

  it('returns the reason, the failure type and the result of a failed rollout', async () => {
    const { cluster } = await begin({ drainNode: refusing('DrainBlocked', 'w-1 is blocked by a budget') })

    const rollout = await noderoll.startRollout(stubSpec(cluster))
    const error = await errorOf(rollout.result())

    expect(error).toMatchObject({ kind: 'failed', type: 'DrainBlocked', result: { outcome: 'failed' } })
    expect(error.message).toContain('w-1 is blocked by a budget')
    // `begun` does not throw, because the rollout passed the checks at its start and failed later.
    expect(await rollout.begun()).toMatchObject({
      kind: 'ended',
      result: { outcome: 'failed' },
      error: { type: 'DrainBlocked' },
    })
  })

  it.each([
    ['refused', 'SettingsRefused'],
    ['refused', 'NotAllowed'],
    ['unreachable', 'Unreachable'],
    ['busy', 'ClusterBusy'],
    ['invalidSpec', 'InvalidSpec'],
    ['failed', 'LeaseLost'],
  ])('throws an error of the kind %s if the rollout fails with %s', async (kind, type) => {
    const { cluster } = await begin({ checkSettings: refusing(type, 'because of this') })

    const error = await errorOf((await noderoll.startRollout(stubSpec(cluster))).result())

    expect(error).toMatchObject({ kind, type, message: 'because of this' })
  })

  it('reports a cancelled workflow as cancelled, and a terminated workflow as failed', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const cancelled = await noderoll.startRollout(stubSpec(cluster))
    const terminated = await noderoll.startRollout(stubSpec(`${cluster}-2`))
    await waitUntil(() => stub.calls.filter((call) => call.startsWith('drainNode')).length === 2, {
      for: 'both drains',
    })

    await client.workflow.getHandle(cancelled.workflowId).cancel()
    await client.workflow.getHandle(terminated.workflowId).terminate('by mistake')

    expect(await errorOf(cancelled.result())).toMatchObject({ kind: 'cancelled' })
    expect(stub.calls).toContain('undoNodes')
    const error = await errorOf(terminated.result())
    expect(error.kind).toBe('failed')
    expect(error.message).toMatch(/terminated \(by mistake\).*run noderoll release/)
  })

  it('returns the plan and the status of a cluster, and releases the cluster, without a rollout', async () => {
    const { worker: stub, cluster } = await begin()
    const spec = stubSpec(cluster)

    expect(await noderoll.planRollout(spec)).toMatchObject({ cluster, nodeCount: 2, refusals: [] })
    expect(await noderoll.clusterStatus(spec)).toMatchObject({ cluster, state: 'Running', nextPage: 1 })
    expect(await noderoll.clusterStatus(spec, 1)).toMatchObject({ nextPage: null })
    expect(stub.calls).toEqual(['checkSpec', 'readPlan', 'checkTarget', 'readStatus', 'checkTarget', 'readStatus'])
    const released = await noderoll.releaseCluster(spec, { takeOver: 'server/ns/id/run' })
    expect(released).toMatchObject({ state: 'Running' })
    expect(stub.calls.slice(6)).toEqual(['checkTarget', 'lookForRelease', 'takeLease', 'release'])
  })

  it('throws noWorker if no worker polls the task queue, and leaves no plan workflow running', async () => {
    const lonely = new NoderollClient({ client, taskQueue: randomUUID() })

    const error = await errorOf(lonely.planRollout(stubSpec('prod')))

    expect(error.kind).toBe('noWorker')
    expect(error.message).toContain('noderoll worker')
    const left = client.workflow.list({
      query: 'WorkflowType = "planRollout" and ExecutionStatus = "Running"',
    })
    for await (const workflow of left) expect(workflow.workflowId).not.toContain('noderoll-plan/prod/')
  })

  it('plans if the first poll of a new worker arrives just after the request', async () => {
    const { cluster } = await begin()
    const asked = vi.spyOn(client.workflowService, 'describeTaskQueue').mockResolvedValueOnce({ pollers: [] } as never)

    const plan = await noderoll.planRollout(stubSpec(cluster)).finally(() => asked.mockRestore())

    expect(plan.refusals).toEqual([])
  })

  it('throws noWorker if all workers have stopped but Temporal still lists them', async () => {
    const { worker: stub, cluster } = await begin()
    const spec = stubSpec(cluster)
    await stub.stop()

    const asked = await Promise.all([
      errorOf(noderoll.planRollout(spec)),
      errorOf(noderoll.clusterStatus(spec)),
      errorOf(noderoll.releaseCluster(spec)),
    ])

    expect(asked.map(({ kind }) => kind)).toEqual(['noWorker', 'noWorker', 'noWorker'])
    expect(asked[1]?.message).toMatch(
      /^could not read the status of .*: no worker processes the workflow; start a worker with: noderoll worker$/,
    )
    const query = `TaskQueue = "${taskQueue}" and ExecutionStatus = "Running"`
    const left = async () => {
      const found: string[] = []
      for await (const { workflowId } of client.workflow.list({ query })) found.push(workflowId)
      return found.length === 1 ? found : null
    }
    expect(await waitUntil(left, { for: 'one that runs' })).toEqual([`cluster-release/${cluster}`])
  })

  it.each([-600_000, 600_000])(
    'finds the worker of a new rollout if the clock of this computer differs by %i ms',
    async (wrongByMs) => {
      const { cluster } = await begin()
      const rollout = await noderoll.startRollout(stubSpec(cluster))
      await rollout.result()

      vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + wrongByMs })

      expect(await rollout.hasWorker()).toBe(true)
    },
  )

  it('waits for a release that is already running instead of starting a second one', async () => {
    let letGo: () => void = () => undefined
    const held = new Promise<void>((resolve) => {
      letGo = resolve
    })
    const { worker: stub, cluster } = await begin({
      takeLease: async () => {
        await held
        return { tookOver: false }
      },
    })
    let starts = 0
    const counted: WorkflowClientInterceptor = {
      startWithDetails: async (input, next) => {
        const started = await next(input)
        starts += 1
        return started
      },
    }
    const counting = new NoderollClient({
      client: new Client({
        connection,
        namespace: temporal.namespace,
        interceptors: { workflow: [counted] },
      }),
      taskQueue,
    })
    const first = counting.releaseCluster(stubSpec(cluster))
    await waitUntil(() => stub.calls.includes('takeLease'), { for: 'the lease' })

    const second = counting.releaseCluster(stubSpec(cluster))
    await waitUntil(() => starts === 2, { for: 'the second to have asked' }).finally(letGo)

    expect(await second).toMatchObject({ state: 'Running' })
    expect(await first).toEqual(await second)
    expect(stub.calls.filter((call) => call === 'release')).toHaveLength(1)
  })

  it('throws notFound if the workflow id belongs to a workflow that is not a rollout', async () => {
    const { cluster } = await begin()
    await noderoll.releaseCluster(stubSpec(cluster))

    const error = await errorOf(noderoll.rollout(cluster, `cluster-release/${cluster}`).result())

    expect(error).toMatchObject({ kind: 'notFound', message: expect.stringContaining('is not a rollout') })
  })

  it.each(['pause', 'progress', 'result'] as const)(
    'throws notFound on %s if the cluster never had a rollout',
    async (method) => {
      const { cluster } = await begin()

      const error = await errorOf(noderoll.rollout(cluster)[method]())

      expect(error.kind).toBe('notFound')
      expect(error.message).toContain(`no rollout of ${cluster}`)
    },
  )

  it('refuses to pause or cancel a rollout that has ended', async () => {
    const { cluster } = await begin()
    const rollout = await noderoll.startRollout(stubSpec(cluster))
    await rollout.result()

    expect(await errorOf(rollout.pause())).toMatchObject({ kind: 'notFound' })
    expect((await errorOf(rollout.cancel())).message).toContain('has ended')
  })

  it('returns the reason of the rollout if the rollout refuses an invalid maxUnavailable', async () => {
    const { worker: stub, cluster } = await begin()
    stub.closeGate()
    const rollout = await noderoll.startRollout(stubSpec(cluster))

    const error = await errorOf(rollout.setMaxUnavailable({ maxUnavailable: 'many' }))

    expect(error.kind).toBe('refused')
    expect(error.message).toContain('integer of at least 1')
    await rollout.cancel({ now: true })
    await rollout.result()
  })
})
