import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import type { PlanReport } from '../../src/api/activities.ts'
import type { RolloutRequest } from '../../src/spec/schema.ts'
import { BUDGETS, podsOf } from '../support/rollout/batch-pods.ts'
import { describeRollout } from '../support/rollout/describe-rollout.ts'
import { onlyW1OutOfDate } from '../support/rollout/drain-story.ts'
import { allowStartFirst } from '../support/rollout/start-first-role.ts'
import { beforeNth, DEPLOYMENTS, serving } from '../support/rollout/workloads.ts'
import { waitUntil } from '../support/wait.ts'

const ZONE = 'topology.kubernetes.io/zone'
const QUOTAS = '/api/v1/namespaces/default/resourcequotas'
const HASH = 'pod-template-hash'
const RESIZE = { pools: { worker: { offering: 'large' } }, batchTimeout: '3m' }
const labels = { app: 'shop' }

describeRollout('drain.startFirst with the real scheduler and real quotas', {}, (bed) => {
  it('evicts a selected pod that keeps its successor out of the only free zone', async () => {
    const apart = { labelSelector: { matchLabels: labels }, topologyKey: ZONE }
    await deploy(['w-3'], 2, {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } },
    })

    const { impact, end } = await planAndRoll([{ namespace: 'default' }])

    expect(impact).toEqual([expect.stringContaining('its required anti-affinity')])
    expect(end).toMatchObject({ kind: 'completed', result: { warnings: [expect.stringContaining('anti-affinity')] } })
    expect((await serving(bed.kube.api, 'shop')).map(({ spec }) => spec.nodeName).sort()).toEqual(['w-2', 'w-3'])
  })

  it('auto evicts a pod with a budget if the quota allows no successor', async () => {
    const { api } = bed.kube
    await deployWithFullQuota({ maxUnavailable: 1 })

    const { impact, end } = await planAndRoll('auto')

    expect(impact).toEqual([expect.stringContaining('ResourceQuota default/one allows no second pod')])
    expect(end).toMatchObject({
      kind: 'completed',
      result: { warnings: [expect.stringContaining('has not created it')] },
    })
    expect(await podsOf(api, 'shop')).toHaveLength(1)
  })

  it('auto goes on if the ReplicaSet is slow to take its pod back', async () => {
    const { api, controllerManager } = bed.kube
    await deployWithFullQuota({ maxUnavailable: 1 })
    const handle = await bed.start(bed.spec({ ...RESIZE, drain: { timeout: '40s', startFirst: 'auto' } }))
    const isUnmanaged = async () => (await api.ok('GET', `${BUDGETS}/shop`)).status.expectedPods === 0
    await waitUntil(isUnmanaged, { for: 'a pod without an owner' })
    controllerManager.pause()
    onTestFinished(() => controllerManager.resume())
    const hasLabel = async () => (await podsOf(api, 'shop')).some(({ metadata }) => metadata.labels?.[HASH])
    await waitUntil(hasLabel, { for: 'the return of the label' })
    await sleep(2_000)
    controllerManager.resume()

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(await serving(api, 'shop')).toHaveLength(1)
  })

  it('auto leaves the pod as it was if its budget also allows no eviction', async () => {
    const { api } = bed.kube
    await deployWithFullQuota({ maxUnavailable: 1 })
    // The plan would refuse this budget.
    beforeNth(bed, 'drainNode', 1, async () => {
      await api.ok('PATCH', `${BUDGETS}/shop`, { spec: { minAvailable: 1, maxUnavailable: null } })
      const isStrict = async () => (await api.ok('GET', `${BUDGETS}/shop`)).status.desiredHealthy === 1
      await waitUntil(isStrict, { for: 'the stricter budget' })
    })
    const read = async () =>
      (await serving(bed.kube.api, 'shop')).map(({ metadata }) => [metadata.uid, metadata.labels, metadata.annotations])
    const before = await read()

    const end = await bed.roll({ ...RESIZE, drain: { timeout: '10s', startFirst: 'auto' } })

    const message = expect.stringMatching(/pod default\/shop.* could not start first.*has not created it/)
    expect(end).toMatchObject({ kind: 'failed', type: 'DrainBlocked', message })
    expect(await read()).toEqual(before)
  })

  async function deployWithFullQuota(budget: object): Promise<void> {
    const { api } = bed.kube
    await deploy(['w-2', 'w-3'], 1, {})
    await api.ok('POST', BUDGETS, {
      metadata: { name: 'shop' },
      spec: { ...budget, selector: { matchLabels: labels } },
    })
    await api.ok('POST', QUOTAS, { metadata: { name: 'one' }, spec: { hard: { pods: '1' } } })
    onTestFinished(async () => void (await api.call('DELETE', `${QUOTAS}/one`)))
    await waitUntil(async () => (await api.ok('GET', `${QUOTAS}/one`)).status?.used?.pods === '1', { for: 'the quota' })
    await waitUntil(async () => (await api.ok('GET', `${BUDGETS}/shop`)).status.expectedPods === 1, {
      for: 'the budget',
    })
  }

  /** w-1 and w-3 share a zone. The `empty` nodes get no pod. */
  async function deploy(empty: readonly string[], replicas: number, more: object): Promise<void> {
    const { api } = bed.kube
    const patch = (node: string, body: object) => api.ok('PATCH', `/api/v1/nodes/${node}`, body)
    await bed.startCluster({ workers: 3 })
    onlyW1OutOfDate(bed)
    for (const [node, zone] of Object.entries({ 'w-1': 'a', 'w-2': 'b', 'w-3': 'a' }))
      await patch(node, { metadata: { labels: { [ZONE]: zone } }, spec: { unschedulable: empty.includes(node) } })
    const spec = { containers: [{ name: 'main', image: 'registry.example/app:1' }], terminationGracePeriodSeconds: 0 }
    await api.ok('POST', DEPLOYMENTS, {
      metadata: { name: 'shop' },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { ...spec, ...more } },
      },
    })
    await waitUntil(async () => (await serving(api, 'shop')).length === replicas, { for: 'the pods' })
    for (const node of empty) await patch(node, { spec: { unschedulable: false } })
    await allowStartFirst(bed)
    await bed.startWorker()
  }

  async function planAndRoll(startFirst: NonNullable<NonNullable<RolloutRequest['drain']>['startFirst']>) {
    const changes = { ...RESIZE, drain: { timeout: '16s', startFirst } }
    const { impact }: PlanReport = await (await bed.startType('planRollout', bed.spec(changes))).result()
    return { impact, end: await bed.roll(changes) }
  }
})
