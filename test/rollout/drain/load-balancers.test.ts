import { expect, it, onTestFinished } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { addBalancedService, provisionBalancer } from '../../support/rollout/balanced-service.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { place } from '../../support/rollout/placed-pods.ts'
import { waitUntil } from '../../support/wait.ts'

const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
const SERVICES = '/api/v1/namespaces/default/services'
const ROLE = '/apis/rbac.authorization.k8s.io/v1/clusterroles/noderoll'
const RESIZE = { pools: { worker: { offering: 'large' } } }
const SETTLED = { ...RESIZE, drain: { timeout: '30s', loadBalancerSettle: '4s' }, batchTimeout: '3m' }

describeRollout('drain.loadBalancerSettle', {}, (bed) => {
  const isExcluded = async () => EXCLUDED in ((await bed.node('w-1')).metadata.labels ?? {})

  it('stops a machine only after the load balancer has stopped using its node', async () => {
    await bed.startCluster({ workers: 1 })
    let stoppedAtMs = 0
    bed.cluster.cloud.onRequest(
      { call: 'stop' },
      () => {
        stoppedAtMs ||= performance.now()
      },
      'arrival',
    )
    await bed.startWorker()

    const handle = await bed.start(bed.spec(SETTLED))
    await waitUntil(isExcluded, { for: 'the label' })
    const excludedAtMs = performance.now()

    expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(stoppedAtMs - excludedAtMs).toBeGreaterThan(2_000)
    expect(await isExcluded()).toBe(false)
  })

  it('has no default on a node that another client keeps out of all load balancers', async () => {
    const { api, audit } = bed.kube
    await bed.startCluster({ workers: 2 })
    await place(bed, 'ingress', { on: ['w-1', 'w-2'], startMs: 0 })
    await addBalancedService(api, 'ingress', 'Local')
    await provisionBalancer(api, 'ingress')
    await api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { [EXCLUDED]: '' } } })
    await bed.startWorker()
    const [position, startedAtMs] = [await audit.mark(), Date.now()]

    expect(
      await bed.roll({ ...RESIZE, skipNodes: ['w-2'], drain: { timeout: '4m' }, batchTimeout: '10m' }),
    ).toMatchObject({ kind: 'completed' })

    const [eviction] = await audit.since(position, { subresource: 'eviction' })
    expect(Number(eviction?.time) - startedAtMs).toBeLessThan(60_000)
  })

  it('the plan advises it only if a load balancer can use a drained node', async () => {
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    await addService('inner', 'ClusterIP')
    await addService('shop', 'LoadBalancer')
    expect((await plan(RESIZE)).impact).toEqual([])

    await provisionBalancer(bed.kube.api, 'shop')
    expect((await plan(RESIZE)).impact).toEqual([
      expect.stringContaining('Service default/shop. To wait on each node, set drain.loadBalancerSettle'),
    ])
    expect((await plan(SETTLED)).impact).toEqual([])

    await bed.kube.api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { [EXCLUDED]: 'true' } } })
    await waitUntil(async () => (await plan(RESIZE)).impact?.length === 0, { for: 'a plan without the advice' })
  })

  it('the plan works without the permission to list Services, and names the check that it left out', async () => {
    const { api } = bed.kube
    await bed.startCluster({ workers: 1 })
    await bed.startWorker()
    const { rules } = await api.ok('GET', ROLE)
    onTestFinished(async () => void (await api.ok('PATCH', ROLE, { rules })))
    await api.ok('PATCH', ROLE, {
      rules: rules.filter(({ resources }: { resources?: string[] }) => !resources?.includes('services')),
    })

    const notes = expect.arrayContaining([expect.stringContaining('may not list services')])
    expect(withSentences(await plan(RESIZE))).toMatchObject({ nodeCount: 1, refusals: [], warnings: [], notes })
  })

  async function plan(changes: typeof RESIZE): Promise<PlanReport> {
    return (await bed.startType('planRollout', bed.spec(changes))).result()
  }

  async function addService(name: string, type: string): Promise<void> {
    await bed.kube.api.ok('POST', SERVICES, { metadata: { name }, spec: { type, ports: [{ port: 80 }] } })
    onTestFinished(async () => void (await bed.kube.api.call('DELETE', `${SERVICES}/${name}`)))
  }
})
