import { expect, it } from 'vitest'
import {
  expectAsFound,
  type Found,
  found,
  isCordoned,
  nodeWrites,
  patchNode,
} from '../../support/rollout/batch-nodes.ts'
import { addBudget, BUDGETS, bindTo, evictions, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { atLookOfAct } from '../../support/rollout/drain-story.ts'
import { CLUSTER, marksOf } from '../../support/rollout/rollout-bed.ts'
import { waitUntil } from '../../support/wait.ts'

describeRollout('a drained node that gets a new pod before its machine is stopped', {}, (bed) => {
  const WORKFLOW_ID = `cluster-rollout/${CLUSTER}`

  /**
   * Uncordons a drained node right before noderoll stops the node's machine, and places a new pod on the node. A
   * PodDisruptionBudget blocks every eviction of this pod.
   */
  async function holdBack(name: string): Promise<void> {
    const { api } = bed.kube
    await runWorkload(api, 'Deployment', 'newcomer', { on: { stage: 'nowhere' }, untilReady: false })
    await addBudget(api, 'newcomer', 1, 0)
    const [newcomer] = await podsOf(api, 'newcomer')
    atLookOfAct(bed, name, async () => {
      await patchNode(bed, name, { spec: { unschedulable: false } })
      await bindTo(api, newcomer, name)
      await waitUntil(async () => (await api.ok('GET', `${BUDGETS}/newcomer`)).status?.currentHealthy === 1, {
        for: 'the newcomer to count',
      })
    })
  }

  /**
   * Waits until noderoll drains a node again. The API server then refuses to evict the pod that `holdBack` has placed
   * on the node.
   */
  async function untilHeldBack(since: number): Promise<void> {
    await waitUntil(async () => (await evictions(bed.kube, since)).some(({ code }) => code === 429), {
      for: 'a refused eviction',
    })
  }

  async function isBack(name: string): Promise<boolean> {
    const node = await bed.node(name)
    return marksOf(node).length === 0 && !isCordoned(node)
  }

  it('CKS-19, K1 is uncordoned at once, and not stopped, if another node of its batch fails', async () => {
    await bed.startCluster({ workers: 3 })
    const { cloud } = bed.cluster
    await holdBack('w-2')
    const bootId = (await bed.node('w-2')).status.nodeInfo.bootID
    const refusal = { kind: 'status', status: 403, code: 'Forbidden', message: 'missing permission' } as const
    cloud.faults.add({ call: 'setOffering', machine: 'w-1', effect: refusal, count: null })
    cloud.faults.add({ call: 'start', machine: 'w-1', effect: { kind: 'operationNeverEnds' }, count: 1 })
    const position = await bed.kube.audit.mark()
    cloud.onRequest({ call: 'setOffering', machine: 'w-1' }, () => untilHeldBack(position), 'arrival')
    // Delete the budget while the machine of w-1 is starting, so that w-2 can be drained during this time.
    let isStarting = false
    cloud.onRequest({ call: 'start', machine: 'w-1' }, async () => {
      await bed.kube.api.call('DELETE', `${BUDGETS}/newcomer`)
      isStarting = true
    })
    await bed.startWorker()

    const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large', maxUnavailable: 2 } } }))
    await waitUntil(async () => isStarting && (await isBack('w-2')), { for: 'w-2 to be back' })
    const settledBefore = cloud.machine('w-1').power
    cloud.finishOperation(cloud.machine('w-1').operation ?? 'none')
    const end = await bed.endOf(handle)

    expect(settledBefore).toBe('starting')
    expect(end).toMatchObject({
      kind: 'failed',
      type: 'MachineFailed',
      result: {
        done: { count: 0 },
        failed: [{ node: 'w-1', step: 'resize', reason: expect.stringContaining('missing permission') }],
        leftCordoned: [],
        state: 'Running',
      },
    })
    expect(new Set(bed.acts(false))).toEqual(new Set(['stop w-1', 'setOffering w-1', 'start w-1']))
    expect((await bed.node('w-2')).status.nodeInfo.bootID).toBe(bootId)
    for (const name of ['w-1', 'w-2']) expect(await isBack(name)).toBe(true)
    expect(await nodeWrites(bed, position, 'w-3')).toEqual([])
  })

  it.each<[string, () => Promise<unknown>, object]>([
    [
      'by a signal with now: true',
      () => bed.client.workflow.getHandle(WORKFLOW_ID).signal('cancel', { now: true, by: 'olga' }),
      {
        kind: 'completed',
        result: { outcome: 'cancelled', done: { count: 0 }, failed: [], leftCordoned: [], state: 'Running' },
      },
    ],
    ['through Temporal', () => bed.client.workflow.getHandle(WORKFLOW_ID).cancel(), { kind: 'canceled' }],
  ])(
    'CKS-20, K1 is restored, and its machine is not stopped, if the rollout is cancelled %s',
    async (_how, cancel, ended) => {
      await bed.startCluster({ workers: 2 })
      await holdBack('w-1')
      const before: Found = await found(bed)
      const position = await bed.kube.audit.mark()
      await bed.startWorker()
      const handle = await bed.start(bed.spec({ pools: { worker: { offering: 'large' } } }))
      await untilHeldBack(position)

      await cancel()
      const end = await bed.endOf(handle)

      expect(end).toMatchObject(ended)
      expect(bed.acts(false)).toEqual([])
      expect(await nodeWrites(bed, position, 'w-2')).toEqual([])
      await expectAsFound(bed, before)
      expect(await bed.record()).toMatchObject({
        state: 'Running',
        lastError: expect.stringMatching(/^cancelled by (olga|a Temporal client) at /),
      })
      expect(await bed.leaseHolder()).toBeNull()
    },
  )
})
