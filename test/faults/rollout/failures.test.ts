import { expect, it } from 'vitest'
import { MARK_KEYS } from '../../../src/core/marks/marks.ts'
import { type ProxiedRequest, pretend } from '../../support/proxy.ts'
import {
  behindProxy,
  expectAsFound,
  found,
  isCordoned,
  nodeWrites,
  patchNode,
  stopMachine,
} from '../../support/rollout/batch-nodes.ts'
import { addStuckBudget, evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { atLookOfAct } from '../../support/rollout/drain-story.ts'
import { marksOf } from '../../support/rollout/rollout-bed.ts'

describeRollout('a rollout that fails before it stops the next machine', { keepsWorker: true }, (bed) => {
  const TO_LARGE = { pools: { worker: { offering: 'large' } } }

  /** Calls `happens` once, when noderoll reads the machine of w-1 right before it cordons the node. */
  function atLookOfCordon(happens: () => unknown): void {
    const unsubscribe = bed.cluster.cloud.onRequest({ call: 'get', machine: 'w-1' }, async () => {
      unsubscribe()
      await happens()
    })
  }

  it('K1 restores the other nodes of the batch if one Node is deleted before its cordon', async () => {
    await bed.startCluster({ workers: 3 })
    bed.cluster.kubelets.script('w-1', { doesNotRegister: true })
    const { 'w-1': gone, ...before } = await found(bed)
    atLookOfCordon(() => bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1'))
    await bed.startWorker()

    const end = await bed.roll({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } })

    expect(gone).toBeDefined()
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringContaining('node w-1 no longer exists; its machine was not changed'),
      result: { state: 'Alert' },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('K1 changes nothing if another machine has registered under the name of a node', async () => {
    await bed.startCluster({ workers: 2 })
    let position = Number.NaN
    atLookOfCordon(async () => {
      await bed.kube.api.ok('DELETE', '/api/v1/nodes/w-1')
      await bed.kube.api.ok('POST', '/api/v1/nodes', {
        metadata: { name: 'w-1' },
        spec: { providerID: 'simulated://prod/somebody-else' },
      })
      position = await bed.kube.audit.mark()
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringMatching(/w-1 runs on simulated:\/\/prod\/somebody-else now, not on simulated:/),
    })
    expect(bed.acts(false)).toEqual([])
    // Ignore rejected patches: noderoll may have tried to patch w-1 with the resourceVersion of the deleted Node.
    const accepted = (await nodeWrites(bed, position)).filter(({ code }) => code < 300)
    expect(accepted).toEqual([])
  })

  it('K1 does not stop a node that rebooted by itself after it was cordoned', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    const bootBefore = (await bed.node('w-1')).status.nodeInfo.bootID
    atLookOfAct(bed, 'w-1', async () => {
      bed.cluster.kubelets.reboot('w-1')
      await expect
        .poll(async () => (await bed.node('w-1')).status.nodeInfo.bootID, { timeout: 10_000 })
        .not.toBe(bootBefore)
    })
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringContaining('node w-1 rebooted after noderoll cordoned it'),
      result: { state: 'Running', leftCordoned: [] },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it('K1 does not stop a node if another client has removed the mark of the rollout', async () => {
    await bed.startCluster({ workers: 2 })
    const before = await found(bed)
    atLookOfAct(bed, 'w-1', () => patchNode(bed, 'w-1', { metadata: { annotations: { [MARK_KEYS.attempt]: null } } }))
    await bed.startWorker()

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'NodeChanged',
      message: expect.stringContaining('removed or replaced the annotation noderoll.io/attempt of node w-1'),
      result: { state: 'Running', leftCordoned: [] },
    })
    expect(bed.acts(false)).toEqual([])
    await expectAsFound(bed, before)
  })

  it.each<[string, string, (request: ProxiedRequest) => boolean]>([
    ['the cordon', 'cordon', ({ body }) => body.includes('"unschedulable":true')],
    ['the annotation noderoll.io/acting', 'stop', ({ body }) => body.includes(`"${MARK_KEYS.acting}":"`)],
  ])(
    'B34, K1 neither drains nor stops a node if the API server accepts %s but does not store it',
    async (_what, step, drops) => {
      await bed.startCluster({ workers: 2 })
      const before = await found(bed)
      const { proxy, kubernetes } = await behindProxy(bed)
      proxy.on((request) => request.method === 'PATCH' && drops(request), pretend())
      const position = await bed.kube.audit.mark()
      await bed.startWorker()

      const end = await bed.roll({ ...TO_LARGE, kubernetes })

      expect(end).toMatchObject({ kind: 'failed', type: 'NodeChanged', result: { failed: [{ step }] } })
      expect(await evictions(bed.kube, position)).toEqual([])
      expect(bed.acts(false)).toEqual([])
      await expectAsFound(bed, before)
    },
  )

  it('K1 restores the node and reports that evicted pods are not moved back to it', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'free', { on: {}, preferred: 'w-1' })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    const [free] = await podsOf(bed.kube.api, 'free')
    const before = await found(bed)
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, drain: { timeout: '5s' } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      result: {
        failed: [
          {
            node: 'w-1',
            outcome: 'noderoll returned w-1 to its previous state; evicted pods stay on their new nodes',
          },
        ],
      },
    })
    expect((await podsOf(bed.kube.api, 'free')).map(({ metadata }) => metadata.uid)).not.toContain(free?.metadata.uid)
    await expectAsFound(bed, before)
  })

  it('K1 keeps the cordon and the failure mark that an earlier rollout left on a node', async () => {
    await bed.startCluster({ workers: 2 })
    bed.cluster.kubelets.script('w-1', { keepsBootId: true })
    await bed.startWorker()
    await bed.roll({ ...TO_LARGE, verify: { timeout: '2s', settle: 0 } })
    bed.cluster.cloud.machine('w-1').offering = 'small'
    await runWorkload(bed.kube.api, 'DaemonSet', 'agent', {
      on: 'w-1',
      tolerations: [{ operator: 'Exists' }],
    })
    const actsBefore = bed.acts(false)
    bed.cluster.cloud.faults.add({ call: 'stop', effect: { kind: 'status', status: 403 }, count: null })

    const end = await bed.roll(TO_LARGE)

    expect(end).toMatchObject({ kind: 'failed', type: 'MachineFailed', result: { state: 'Alert' } })
    expect(bed.acts(false)).toEqual([...actsBefore, 'stop w-1'])
    const node = await bed.node('w-1')
    expect(isCordoned(node)).toBe(true)
    expect(marksOf(node)).toContain(MARK_KEYS.failure)
  })

  it('CKS-25 reports a failure together with the nodes that were skipped', async () => {
    await bed.startCluster({ workers: 3 })
    await stopMachine(bed, 'w-3')
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-1' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    await bed.startWorker()

    const end = await bed.roll({ ...TO_LARGE, startStopped: false, drain: { timeout: '5s' } })

    expect(end).toMatchObject({
      kind: 'failed',
      type: 'DrainBlocked',
      message: expect.stringMatching(/budget default\/held \(needs 1 healthy, has 1\).*Skipped: w-3/s),
      result: {
        failed: [{ node: 'w-1', step: 'drain' }],
        skipped: [{ name: 'w-3', pool: 'worker', why: 'its machine is stopped, and startStopped is false' }],
      },
    })
    const lastError = (await bed.record())?.lastError
    expect(lastError).toMatch(/^could not drain w-1: after \d+ s \(drain\.timeout/)
    expect(lastError).toMatch(/skipped: w-3 \(its machine is stopped, and startStopped is false\)$/)
  })

  it('CKS-22, CKS-25 can be started again: the new rollout rolls the remaining nodes and clears lastError', async () => {
    await bed.startCluster({ workers: 2 })
    await runWorkload(bed.kube.api, 'Deployment', 'held', { on: 'w-2' })
    await addStuckBudget(bed.kube.api, 'held', 1)
    await bed.startWorker()
    const first = await bed.roll({ ...TO_LARGE, drain: { timeout: '2s' } })
    await bed.kube.api.ok('DELETE', '/apis/policy/v1/namespaces/default/poddisruptionbudgets/held')
    bed.cluster.cloud.log.clear()

    const second = await bed.roll({ pools: {} })

    expect(first).toMatchObject({ kind: 'failed', result: { done: { names: ['w-1'] } } })
    expect(second).toMatchObject({
      kind: 'completed',
      result: { done: { names: ['w-2'] }, state: 'Running', lastError: null },
    })
    expect(bed.acts()).toEqual(['stop w-2', 'setOffering w-2', 'start w-2'])
    expect(await bed.record()).not.toHaveProperty('lastError')
  })
})
