import { expect, it } from 'vitest'
import type { AuditRecord } from '../../support/kubernetes/audit.ts'
import { expectAsFound, found, labelNodes, nodeWrites } from '../../support/rollout/batch-nodes.ts'
import {
  addBarePod,
  addLateBarePod,
  addStuckBudget,
  BUDGETS,
  evictions,
  PODS,
  podsOf,
  runWorkload,
} from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { goneAt, onlyW1OutOfDate, stoppedAt, untilEvictionOf } from '../../support/rollout/drain-story.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a rollout that drains nodes', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  /** Runs a StatefulSet whose only pod is on w-1. The machine of w-1 stops only after w-2 has the replacement pod. */
  async function runWeb(): Promise<void> {
    await labelNodes(bed, ['w-1'], { stage: 'a' })
    await runWorkload(bed.kube.api, 'StatefulSet', 'web', { on: { stage: 'a' } })
    const [pod] = await podsOf(bed.kube.api, 'web')
    expect(pod?.spec.nodeName).toBe('w-1')
    await labelNodes(bed, ['w-2'], { stage: 'a' })
    const isBack = async () => {
      const [now] = await podsOf(bed.kube.api, 'web')
      return now?.metadata.uid !== pod?.metadata.uid && now?.spec.nodeName !== undefined
    }
    bed.cluster.cloud.onRequest(
      { call: 'stop', machine: 'w-1' },
      async () => void (await waitUntil(isBack, { for: 'the pod to be back' })),
      'arrival',
    )
  }

  function uidIn(eviction: AuditRecord): unknown {
    return eviction.requestBody?.deleteOptions?.preconditions?.uid
  }

  it('B15, CKS-16, CKS-26, K1 fails if a PodDisruptionBudget blocks every eviction, restores the node and changes nothing else', async () => {
    await bed.startCluster({ workers: 3 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const [pod] = await podsOf(bed.kube.api, 'held')
    const before = await found(bed)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    bed.expiresAt = /^drain.*protected by budget/
    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      message: expect.stringContaining(
        `pod default/${pod?.metadata.name} is protected by budget default/held (needs 1 healthy, has 1)`,
      ),
      result: {
        done: { count: 0 },
        failed: [
          {
            node: 'w-1',
            step: 'drain',
            outcome: expect.stringMatching(/^noderoll returned w-\d to its previous state/),
          },
        ],
        leftCordoned: [],
        state: 'Running',
        pools: [{ pool: 'worker', machines: 3, outOfDate: 3, unavailable: 0 }],
      },
    })
    expect(bed.acts(false)).toEqual([])
    expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
    expect(await nodeWrites(bed, position, 'w-3')).toEqual([])
    expect((await evictions(bed.kube, position)).map(({ code }) => code)).not.toContain(201)
    expect((await podsOf(bed.kube.api, 'held')).map(({ metadata }) => metadata.uid)).toEqual([pod?.metadata.uid])
    await expectAsFound(bed, before)
    expect(await bed.leaseHolder()).toBeNull()
  })

  it('CKS-16, K1 cancels the other drains of a batch if one drain fails, and then uncordons all its nodes', async () => {
    await bed.startCluster({ workers: 3 })
    for (const node of ['w-1', 'w-2']) {
      await runWorkload(bed.kube.api, 'Deployment', `held-${node}`, { on: node })
      await addStuckBudget(bed.kube.api, `held-${node}`, 1)
    }
    const before = await found(bed)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } }))
    await untilEvictionOf(bed, 'held-w-1', position)
    await untilEvictionOf(bed, 'held-w-2', position)

    await addBarePod(bed.kube.api, 'debug', 'w-1')
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainRefused',
      message: expect.stringMatching(/could not drain w-1: pod default\/debug has no controller/),
      result: { failed: [{ node: 'w-1', step: 'drain' }], leftCordoned: [] },
    })
    const { events } = await handle.fetchHistory()
    expect(events?.filter((event) => event.activityTaskCanceledEventAttributes)).toHaveLength(1)
    expect(bed.acts(false)).toEqual([])
    const uncordons = (await nodeWrites(bed, position)).filter(
      ({ requestBody, code }) => code === 200 && requestBody.spec?.unschedulable === false,
    )
    expect(uncordons.map(({ name }) => name).sort()).toEqual(['w-1', 'w-2'])
    const evicted = await evictions(bed.kube, position)
    for (const { name, time } of uncordons) {
      const times = evicted
        .filter((eviction) => eviction.name.startsWith(`held-${name}-`))
        .map((eviction) => eviction.time)
      expect(Math.max(...times), name).toBeLessThanOrEqual(time)
    }
    await expectAsFound(bed, before)
  })

  it('CKS-16, K1 evicts no pod at all if one pod on the node has no controller', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'web', { on: 'w-1', replicas: 2 })
    addLateBarePod(bed, 'debug', 'w-1')
    const before = await found(bed)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainRefused',
      message: expect.stringContaining('default/debug has no controller'),
    })
    expect(await evictions(bed.kube, position)).toEqual([])
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('CKS-16 stops the machine of a drained node without waiting for the other nodes', async () => {
    await bed.startCluster({ workers: 3 })
    await runWorkload(bed.kube.api, 'Deployment', 'slow', { on: 'w-2' })
    await addStuckBudget(bed.kube.api, 'slow', 1)
    const [pod] = await podsOf(bed.kube.api, 'slow')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } }))
    await waitUntil(() => stoppedAt(bed, 'w-1'), { for: 'the stop of w-1' })
    await bed.kube.api.ok('DELETE', `${BUDGETS}/slow`)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 3 } } })
    const slowEnd = await goneAt(bed, position, pod?.metadata.name)
    expect(stoppedAt(bed, 'w-1')).toBeLessThan(slowEnd)
    expect(stoppedAt(bed, 'w-2')).toBeGreaterThanOrEqual(slowEnd)
  })

  it('B01 completes the drain when the evicted pod is deleted, even if its StatefulSet replacement has the same name', async () => {
    await bed.startCluster({ workers: 3 })
    onlyW1OutOfDate(bed)
    await runWeb()
    const [old] = await podsOf(bed.kube.api, 'web')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const asked = await evictions(bed.kube, position)
    expect(asked.map((eviction) => [eviction.name, eviction.code, uidIn(eviction)])).toEqual([
      ['web-0', 201, old?.metadata.uid],
    ])
    const [replacement] = await podsOf(bed.kube.api, 'web')
    expect(replacement).toMatchObject({ metadata: { name: 'web-0' }, spec: { nodeName: 'w-2' } })
    expect(replacement?.metadata.uid).not.toBe(old?.metadata.uid)
    expect(replacement?.metadata.deletionTimestamp).toBeUndefined()
  })

  it('B01 does not evict the replacement pod if another client deletes a pod whose eviction was refused', async () => {
    await bed.startCluster({ workers: 3 })
    onlyW1OutOfDate(bed)
    await runWeb()
    await addStuckBudget(bed.kube.api, 'web', 1)
    const [old] = await podsOf(bed.kube.api, 'web')
    const position = await bed.kube.audit.mark()
    await bed.startWorker()
    const handle = await bed.start(bed.spec(TO_LARGE))
    await untilEvictionOf(bed, 'web-0', position)

    const movedAt = Date.now()
    await bed.kube.api.ok('DELETE', `${PODS}/web-0`)
    const end = await bed.endOf(handle)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const asked = await evictions(bed.kube, position)
    expect(new Set(asked.map(uidIn))).toEqual(new Set([old?.metadata.uid]))
    expect(asked.map(({ code }) => code)).not.toContain(201)
    // noderoll must stop the machine as soon as the pod is deleted, not at the drain's time limit of 20 s.
    expect((stoppedAt(bed, 'w-1') ?? Number.NaN) - movedAt).toBeLessThan(15_000)
    const [replacement] = await podsOf(bed.kube.api, 'web')
    expect(replacement?.spec.nodeName).toBe('w-2')
    expect(replacement?.metadata.deletionTimestamp).toBeUndefined()
  })

  it('B02 stops a machine only after its terminating pods are deleted, but does not wait for DaemonSet pods', async () => {
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await runWorkload(bed.kube.api, 'Deployment', 'slow', { on: 'w-1', graceSeconds: 3 })
    await runWorkload(bed.kube.api, 'DaemonSet', 'agent', {
      on: 'w-1',
      annotations: { 'simulation.noderoll.io/ignores-termination': 'true' },
    })
    const [slow] = await podsOf(bed.kube.api, 'slow')
    const [agent] = await podsOf(bed.kube.api, 'agent')
    await bed.kube.api.ok('DELETE', `${PODS}/${agent?.metadata.name}`)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'completed', result: { done: { names: ['w-1'] } } })
    const slowEnd = await goneAt(bed, position, slow?.metadata.name)
    expect(stoppedAt(bed, 'w-1')).toBeGreaterThanOrEqual(slowEnd)
    expect((await evictions(bed.kube, position)).map(({ name }) => name)).toEqual([slow?.metadata.name])
  })

  it('B02, K1 names the pod and its finalizer if the finalizer blocks the drain, and does not remove the finalizer', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'sticky', {
      on: 'w-1',
      finalizers: ['example.com/hold'],
    })
    const [pod] = await podsOf(bed.kube.api, 'sticky')
    const before = await found(bed)
    const position = await bed.kube.audit.mark()
    await bed.startWorker()

    bed.expiresAt = /blocked by finalizer/
    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      message: expect.stringContaining(
        `pod default/${pod?.metadata.name} is terminating, blocked by finalizer example.com/hold`,
      ),
    })
    const still = await bed.kube.api.ok('GET', `${PODS}/${pod?.metadata.name}`)
    expect(still.metadata.finalizers).toEqual(['example.com/hold'])
    expect((await evictions(bed.kube, position)).map(({ name }) => name)).toEqual([pod?.metadata.name])
    const writes = await bed.kube.audit.writes(position, 'noderoll')
    expect(writes.filter(({ resource, subresource }) => resource === 'pods' && subresource === '')).toEqual([])
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })
})
