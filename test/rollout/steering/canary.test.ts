import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { Progress } from '../../../src/core/model/progress.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { hasOffering, makeChangeBad, offerings } from '../../support/open-change/bad-change.ts'
import { startWorkerWithEndpoints } from '../../support/open-change/endpoints.ts'
import { outcomeOf, rollSkipping, sayEnd } from '../../support/open-change/ends.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addBudget, addLateBarePod, PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { stopped } from '../../support/rollout/jobs.ts'
import { fewestAvailable } from '../../support/rollout/placed-pods.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { beforeNth, serving, untilReadyReplicas } from '../../support/rollout/workloads.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { timelineOf, untilHold } from '../../support/steering/holds.ts'
import { startOldPool } from '../../support/strategies/strategy-bed.ts'

const pools = { worker: { offering: 'large' } }
const CANARY = { nodes: 1, soak: '1s' }
const ASKS = { pools, stages: [CANARY, { approval: true }], checkInterval: '1s' }

useTimeSkipping()

describeRollout('a canary', { keepsWorker: true }, (bed) => {
  const nodesOf = async (app: string) => (await serving(bed.kube.api, app)).map(({ spec }) => spec.nodeName).sort()
  const cordoned = async () => (await bed.nodes()).filter(isCordoned).map(({ metadata }) => metadata.name)
  const waitOf = async (handle: WorkflowHandle) => (await handle.query<Progress>('progress')).waitsFor[0]

  async function startWithWeb(workers = 3): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: workers })
    await untilReadyReplicas(bed.kube.api, 'web', workers)
  }

  /** Runs a Deployment on one node. Its next pods may run on any node. */
  async function runOn(node: string, app: string): Promise<void> {
    await runWorkload(bed.kube.api, 'Deployment', app, { on: {}, preferred: node })
    await untilReadyReplicas(bed.kube.api, app, 1)
  }

  async function approveAndEnd(handle: WorkflowHandle): Promise<string> {
    const { stage } = await untilHold(handle, 'approval')
    await handle.executeUpdate('approve', { args: [{ stage, by: 'ops' }] })
    return sayEnd(await bed.endOf(handle))
  }

  it.each(['restart', 'reimage', 'replace without surge'] as const)(
    'gets the pods of the next node, which stays unchanged, with the strategy %s',
    async (way) => {
      const pool = await startOldPool(bed, way, 3)
      await bed.startWorker()
      await runWorkload(bed.kube.api, 'Deployment', 'web', { on: {}, replicas: 3 })
      await untilReadyReplicas(bed.kube.api, 'web', 3)

      const handle = await bed.start(pool.spec(1, { stages: ASKS.stages, checkInterval: '1s' }))
      await untilHold(handle, 'approval')

      const changed = await pool.upToDate()
      expect([changed.length, (await pool.takenDown()).length, await cordoned()]).toEqual([1, 1, []])
      expect(await nodesOf('web')).toContain(changed[0])
      expect(await approveAndEnd(handle)).toBe('done')
    },
  )

  it('is in the plan, and the approval request says what its soak saw', async () => {
    await startWithWeb()
    const receiver = await startWorkerWithEndpoints(bed, () => ({ status: 200 }))
    const first = await bed.start(bed.spec({ ...ASKS, notify: [{ endpoint: 'hook', events: ['needsApproval'] }] }))
    await untilHold(first, 'approval')

    const asked =
      /^stage 2 of pool worker waits for an approval; it changes 2 nodes, first w-2: offering small → large; the soak of stage 1 observed w-1 for 1s, with [12] Ready pods? of Deployment default\/web; approve it with: /
    expect(await waitOf(first)).toMatch(asked)
    const { log } = await first.query<Progress, [object]>('progress', { stepsAfter: 0 })
    expect(log?.steps.findLast(({ node }) => node === 'w-2')?.step).toBe('left')
    await expect
      .poll(async () => JSON.stringify(await bed.kube.api.ok('GET', '/api/v1/namespaces/default/events')))
      .toContain('only to give the canary pods')
    expect(JSON.stringify(await first.query('plan'))).toContain('noderoll drains the next node onto them')
    await expect.poll(() => JSON.stringify(receiver.calls)).toMatch(/Change: resize 3 nodes.*observed w-1.*To approve/)

    await first.terminate()
    await bed.endOf(first)
    const retry = await bed.start(bed.spec(ASKS))
    await untilHold(retry, 'approval')

    expect(await waitOf(retry)).toMatch(asked)
    expect(await approveAndEnd(retry)).toBe('done')
  })

  it('stays empty with movePods: false, and the approval request says that first', async () => {
    await startWithWeb()
    const handle = await bed.start(bed.spec({ ...ASKS, stages: [{ ...CANARY, movePods: false }, { approval: true }] }))
    await untilHold(handle, 'approval')

    expect(await nodesOf('web')).not.toContain('w-1')
    expect(await waitOf(handle)).toMatch(/^no pod ran on w-1 during the soak of stage 1, so it proves little\. stage 2/)
    expect(await approveAndEnd(handle)).toMatch(/^done; no workload ran on the changed nodes/)
  })

  it('gets no pods from nodes that are skipped, cannot be drained, or have only pods that cannot move', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 5 })
    await bed.startWorker()
    await runOn('w-2', 'skipped')
    await runOn('w-3', 'beside-bare')
    addLateBarePod(bed, 'bare', 'w-3')
    await runWorkload(api, 'Deployment', 'pinned', { on: 'w-4' })
    await runOn('w-5', 'free')
    const uids = async () => (await api.list(PODS)).map(({ metadata }) => metadata.uid)
    const before = await uids()

    const handle = await bed.start(bed.spec({ ...ASKS, skipNodes: ['w-2'] }))
    await untilHold(handle, 'approval')

    expect(await nodesOf('free')).toEqual(['w-1'])
    expect((await uids()).filter((uid) => before.includes(uid))).toHaveLength(3)
    await handle.signal('cancel')
    await bed.endOf(handle)
  })

  it('gets the pods of another node if a budget blocks the first, and no pod is forced out', async () => {
    await bed.startCluster({ workers: 3 })
    await bed.startWorker()
    await runOn('w-2', 'guarded')
    await addBudget(bed.kube.api, 'guarded', 1)
    await runOn('w-3', 'free')
    const [guarded] = await podsOf(bed.kube.api, 'guarded')
    const force = { drainOlderThan: 1, lastForcedOlderThan: 1, podOlderThan: 1 }

    const handle = await bed.start(bed.spec({ ...ASKS, drain: { timeout: 3, onBlocked: 'force', force } }))
    await untilHold(handle, 'approval')

    expect([await nodesOf('free'), await cordoned(), stopped(bed)]).toEqual([['w-1'], [], ['w-1']])
    expect((await podsOf(bed.kube.api, 'guarded')).map(({ metadata }) => metadata.uid)).toEqual([guarded?.metadata.uid])
    await handle.signal('cancel')
    expect(sayEnd(await bed.endOf(handle))).toMatch(/could not move all pods of w-2 to the canary: .*budget/)
  })

  it('calls the hooks for the drained node, and waits for a maintenance window before its drain', async () => {
    await startWithWeb(2)
    const receiver = await startWorkerWithEndpoints(bed, () => ({ status: 200 }))
    const first = await bed.start(bed.spec({ pools, stages: [{ nodes: 1, soak: '1h', movePods: false }] }))
    await untilHold(first, 'soak')
    await first.signal('cancel')
    await bed.endOf(first)
    const start = new Date(Date.now() + 12 * 3_600_000).toISOString().slice(11, 16)
    const rules: Partial<RolloutRequest> = {
      stages: [{ nodes: 1, soak: '1h' }],
      windows: [{ start, duration: '4h', timeZone: 'UTC' }],
      hooks: { beforeDrain: 'hook', afterVerify: 'hook' },
      checkInterval: '5h',
    }

    const retry = await bed.startType('clusterRollout', bed.spec({ pools, ...rules }), undefined, bed.skipping)
    const end = await bed.endOf(retry)

    const { timesOf } = await timelineOf(bed.client, retry)
    const hoursUntil = (ms: number) => Math.round((ms - Math.min(...timesOf('takeLease'))) / 3_600_000)
    expect(sayEnd(end)).toBe('done')
    expect(timesOf('cordonNodes').map(hoursUntil)).toEqual([12, 13])
    expect(receiver.calls.map(({ body }) => body.data.result)).toEqual([undefined, 'unchanged', undefined, 'done'])
  })

  it('fails the soak of each retry if it breaks only under pods, until the cause is repaired', async () => {
    await startWithWeb()
    const repair = makeChangeBad(bed, hasOffering('large'), { failingApps: ['web'] })
    const limits = { workloads: { timeout: 2 }, drain: { timeout: 3 } }
    const spec = { pools, stages: [CANARY], checkInterval: '1s', ...limits }

    const first = await bed.roll(spec)

    expect(sayEnd(first)).toMatch(/^SoakFailed: .*Deployment default\/web .* on w-1 is not Ready/s)
    expect([offerings(bed), await cordoned()]).toEqual([['large', 'small', 'small'], []])

    // The operator moves the failing pods away. That repairs the application, but not the change.
    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { spec: { unschedulable: true } })
    for (const { metadata, spec } of await podsOf(bed.kube.api, 'web'))
      if (spec.nodeName === 'w-1') await bed.kube.api.ok('DELETE', `${PODS}/${metadata.name}`)
    await untilReadyReplicas(bed.kube.api, 'web', 3)
    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { spec: { unschedulable: false } })

    expect(outcomeOf(await bed.roll(spec))).toBe('SoakFailed')
    expect(stopped(bed)).toEqual(['w-1'])

    repair()

    expect(sayEnd(await bed.roll({ pools, stages: [CANARY], checkInterval: '1s' }))).toBe('done')
  })

  it('gets pods although a pinned pod has returned to it', async () => {
    await startWithWeb()
    await runWorkload(bed.kube.api, 'Deployment', 'storage', { on: 'w-1' })
    const handle = await bed.start(bed.spec(ASKS))
    await untilHold(handle, 'approval')

    expect(await nodesOf('web')).toContain('w-1')
    await handle.signal('cancel')
    await bed.endOf(handle)
  })

  it('does not take a node for changed that a terminated rollout has cordoned for it', async () => {
    await startWithWeb()
    // Only the drain for the canary has this step.
    beforeNth(bed, 'readWorkloads', 1, () => first.terminate())
    const first = await bed.start(bed.spec(ASKS))
    await bed.endOf(first)
    const retry = await bed.start(bed.spec(ASKS))
    await untilHold(retry, 'approval')

    expect([await waitOf(retry), await cordoned()]).toEqual([expect.stringContaining('observed w-1 for 1s'), []])
    await retry.signal('cancel')
    await bed.endOf(retry)
  })

  it('fails its soak without an outage if the successor of a single replica fails on it', async () => {
    await bed.startCluster({ workers: 2 })
    await bed.startWorker()
    await allowStartFirst(bed)
    await runOn('w-2', 'single')
    const fewest = await fewestAvailable(bed, 'single')
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['single'] })

    const end = await bed.roll({ ...ASKS, workloads: { timeout: 4 }, drain: { timeout: 8, startFirst: 'auto' } })

    expect(sayEnd(end)).toMatch(/^SoakFailed: .*Deployment default\/single .* on w-1 is not Ready/s)
    expect([fewest(), await nodesOf('single'), stopped(bed), await cordoned()]).toEqual([1, ['w-2'], ['w-1'], []])
  })

  it('is cordoned after its soak if no pod starts on it', async () => {
    await startWithWeb()
    makeChangeBad(bed, hasOffering('large'), { cannotStartPods: true })

    const end = await bed.roll({ ...ASKS, workloads: { timeout: 4 }, drain: { timeout: 2 } })

    expect(sayEnd(end)).toMatch(/^SoakFailed: .* on w-1 has not started/s)
    expect([stopped(bed), await cordoned()]).toEqual([['w-1'], ['w-1']])
  })

  it('is undone with onSoakFailure: undo, and the drained node never changes', async () => {
    await startWithWeb()
    makeChangeBad(bed, hasOffering('large'), { failingApps: ['web'] })
    const rules = { stages: [{ nodes: 1, soak: '1h' }], checkInterval: '5m', drain: { timeout: 3 } }

    const end = await rollSkipping(bed, bed.spec({ pools, ...rules, onSoakFailure: 'undo' }))

    expect(end).toMatchObject({ type: 'SoakFailed', result: { undone: { names: ['w-1'] } } })
    expect([offerings(bed), stopped(bed)]).toEqual([Array(3).fill('small'), ['w-1', 'w-1']])
    expect(await nodesOf('web')).toHaveLength(3)
  })
})
