import type { WorkflowHandle } from '@temporalio/client'
import { expect, it } from 'vitest'
import type { KubeObject } from '../../../simulation/kube-api.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { BUDGETS, PODS, podsOf, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { onlyW1OutOfDate } from '../../support/rollout/drain-story.ts'
import { release } from '../../support/rollout/releases.ts'
import { allowStartFirst } from '../../support/rollout/start-first-role.ts'
import { useTimeSkipping } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

const NEVER_READY = 'simulation.noderoll.io/never-ready'
const DEPLOYMENT = '/apis/apps/v1/namespaces/default/deployments/shop'

useTimeSkipping()

describeRollout('drain.startFirst', {}, (bed) => {
  let old: KubeObject

  it.each([{ minAvailable: 1 }, { maxUnavailable: 0 }])('moves a single replica with the budget %j', async (limit) => {
    await runShop()
    await bed.kube.api.ok('POST', BUDGETS, {
      metadata: { name: 'shop' },
      spec: { ...limit, selector: { matchLabels: { app: 'shop' } } },
    })
    await bed.startWorker()
    const { handle, successor } = await startMove()

    const [detached] = await bed.kube.api.list(`${PODS}?labelSelector=noderoll.io/detached`)
    await makeReady(successor)

    expect(detached?.metadata.annotations).toMatchObject({ 'argocd.argoproj.io/sync-options': 'Prune=false' })
    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 1 }, warnings: [] } })
    await expectOnly(successor)
    expect(await bed.kube.api.ok('GET', DEPLOYMENT)).toMatchObject({ metadata: { generation: 1 } })
  })

  it('completes the move on another worker after a crash', async () => {
    await runShop()
    const worker = await bed.startWorkerProcess()
    const { handle, successor } = await startMove()

    worker.kill()
    await bed.startWorker()
    await makeReady(successor)

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    await expectOnly(successor)
  })

  it('K1 keeps the old pod if its successor never becomes Ready', async () => {
    await runShop()
    await allowStartFirst(bed)
    await bed.startWorker()
    let beforeRelease: KubeObject[] = []
    bed.beforeStep = async (step) => {
      if (step === 'release') beforeRelease = await bed.kube.api.list(`${PODS}?labelSelector=noderoll.io/detached`)
    }

    const end = await bed.endOf(await bed.start(spec('3s')))

    expect(end).toMatchObject({ type: 'DrainBlocked', message: expect.stringContaining('is waiting for a successor') })
    expect(beforeRelease).toEqual([])
    await expectOnly(old)
  })

  it.each([
    ['the signal cancel', (handle: WorkflowHandle) => handle.signal('cancel', { now: true })],
    ['a cancellation through Temporal', (handle: WorkflowHandle) => handle.cancel()],
  ])('K1 leaves only the old pod after %s', async (_, cancel) => {
    await runShop()
    await bed.startWorker()
    const { handle } = await startMove()

    await cancel(handle)
    await bed.endOf(handle)

    await expectOnly(old)
    expect(bed.acts()).toEqual([])
  })

  it.each(['exists', 'was deleted'])(
    'release leaves no extra pod after a terminate, if the Deployment %s',
    async (state) => {
      await runShop()
      await bed.startWorker()
      const { handle } = await startMove()
      await handle.terminate()
      await bed.stopWorker()
      if (state === 'was deleted') {
        await bed.kube.api.ok('DELETE', DEPLOYMENT)
        await untilPods(1)
      }
      await bed.startWorker()

      expect(await release(bed)).toMatchObject({ givenBack: ['w-1'] })

      await (state === 'exists' ? expectOnly(old) : untilPods(0))
    },
  )

  it('refuses the rollout without the role, before it stores anything', async () => {
    await runShop()
    await bed.startWorker()

    const end = await bed.endOf(await bed.start(spec()))

    expect(end).toMatchObject({ type: 'SettingsRefused', message: expect.stringContaining('noderoll-start-first') })
    expect((await bed.record())?.state).toBeUndefined()
  })

  it('the plan names a Deployment that allows no second pod, and a selector without pods', async () => {
    await runShop()
    await allowStartFirst(bed)
    await bed.kube.api.ok('PATCH', DEPLOYMENT, { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } })
    await bed.startWorker()
    const drain = { timeout: '20s', startFirst: [{ namespace: 'default' }, { namespace: 'typo' }] }

    const plan = await (await bed.startType('planRollout', { ...spec(), drain })).result()

    const warnings = ['startFirst[1] selects no pod', 'strategy Recreate'].map((text) => expect.stringContaining(text))
    expect(withSentences(plan)).toMatchObject({ warnings, refusals: [] })
  })

  function spec(timeout = '2m'): RolloutRequest {
    const drain = { timeout, startFirst: [{ matchLabels: { app: 'shop' } }] }
    return bed.spec({ pools: { worker: { offering: 'large' } }, drain, batchTimeout: '3m' })
  }

  /** Runs one replica on w-1. Its successors become Ready only through `makeReady`. */
  async function runShop(): Promise<void> {
    const { api } = bed.kube
    await bed.startCluster({ workers: 2 })
    onlyW1OutOfDate(bed)
    await api.ok('PATCH', '/api/v1/nodes/w-2', { spec: { unschedulable: true } })
    await runWorkload(api, 'Deployment', 'shop', {
      on: {},
      preferred: 'w-1',
      annotations: { [NEVER_READY]: 'true' },
      untilReady: false,
    })
    old = await podOn('w-1')
    await api.ok('PATCH', '/api/v1/nodes/w-2', { spec: { unschedulable: false } })
    await makeReady(old)
  }

  async function startMove(): Promise<{ handle: WorkflowHandle; successor: KubeObject }> {
    await allowStartFirst(bed)
    const handle = await bed.start(spec())
    const successor = await podOn('w-2')
    expect((await podsOf(bed.kube.api, 'shop')).filter(({ metadata }) => !metadata.deletionTimestamp)).toHaveLength(2)
    return { handle, successor }
  }

  function podOn(node: string): Promise<KubeObject> {
    const find = async () => (await podsOf(bed.kube.api, 'shop')).find(({ spec }) => spec.nodeName === node) ?? false
    return waitUntil(find, { for: `a pod on ${node}` })
  }

  async function makeReady({ metadata }: KubeObject): Promise<void> {
    await bed.kube.api.ok('PATCH', `${PODS}/${metadata.name}`, {
      metadata: { annotations: { [NEVER_READY]: 'false' } },
    })
    await waitUntil(async () => (await bed.kube.api.ok('GET', DEPLOYMENT)).status?.readyReplicas === 1, {
      for: 'a Ready pod',
    })
  }

  async function untilPods(count: number): Promise<void> {
    await waitUntil(async () => (await podsOf(bed.kube.api, 'shop')).length === count, { for: `${count} pods` })
  }

  async function expectOnly({ metadata: { uid, labels } }: KubeObject): Promise<void> {
    await untilPods(1)
    const [pod] = await podsOf(bed.kube.api, 'shop')
    expect(pod?.metadata).toMatchObject({ uid, ownerReferences: [{ kind: 'ReplicaSet' }] })
    expect(pod?.metadata.labels).toEqual(labels)
    expect(pod?.metadata.annotations).toEqual({ [NEVER_READY]: 'false' })
  }
})
