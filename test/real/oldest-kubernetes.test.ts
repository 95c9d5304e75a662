import { expect, it, onTestFinished } from 'vitest'
import { fromConda } from '../../scripts/programs/conda-forge.mjs'
import type { KubeObject } from '../../simulation/kube-api.ts'
import { PODS } from '../support/kubernetes/bed.ts'
import { StackedControlPlane } from '../support/kubernetes/stacked-control-plane.ts'
import { RolloutBed } from '../support/rollout/rollout-bed.ts'
import { waitUntil } from '../support/wait.ts'

const VERSION = '1.20.3'
const BUDGETS = '/apis/policy/v1beta1/namespaces/default/poddisruptionbudgets'

it('plans and rolls a cluster of Kubernetes 1.20, and its drain waits for a disruption budget', async () => {
  const kube = await StackedControlPlane.start(1, {
    kubernetes: { dir: await fromConda('kubernetes-server', VERSION), version: VERSION },
    // These programs would otherwise listen on fixed ports without TLS.
    controllerManager: { args: ['--port=0'] },
    scheduler: { args: ['--port=0'] },
  })
  onTestFinished(() => kube.stop())
  const bed = await RolloutBed.open({ controlPlane: kube })
  onTestFinished(() => bed.close())
  const cluster = await bed.startCluster({ workers: 1 })
  onTestFinished(() => cluster.close())
  const selector = { matchLabels: { app: 'web' } }
  const template = { metadata: { labels: selector.matchLabels }, spec: { containers: [{ name: 'web', image: 'web' }] } }
  const metadata = { name: 'web' }
  await kube.api.ok('POST', '/apis/apps/v1/namespaces/default/deployments', {
    metadata,
    spec: { replicas: 1, selector, template },
  })
  await kube.api.ok('POST', BUDGETS, { metadata, spec: { minAvailable: 1, selector } })
  await kube.api.ok('POST', BUDGETS, { metadata: { name: 'no-pods' }, spec: { minAvailable: 9, selector: {} } })
  await waitUntil(async () => (await kube.api.ok('GET', `${BUDGETS}/web`)).status.currentHealthy === 1, {
    for: 'a ready pod',
  })
  const podNames = async (): Promise<string[]> =>
    (await kube.api.ok('GET', PODS)).items.map((pod: KubeObject) => pod.metadata.name)
  const before = await podNames()
  await bed.startWorker()
  const spec = bed.spec({ pools: { worker: { offering: 'large' } }, drain: { timeout: '2m' }, batchTimeout: '5m' })

  const plan = JSON.stringify(await (await bed.startType('planRollout', spec)).result())
  const demand = async (minAvailable: number) => {
    await kube.api.ok('PATCH', `${BUDGETS}/web`, { spec: { minAvailable } })
    const isCounted = async () => (await kube.api.ok('GET', `${BUDGETS}/web`)).status.desiredHealthy === minAvailable
    await waitUntil(isCounted, { for: 'the status of the budget' })
  }
  // A rollout refuses to begin beside a budget that never allows an eviction.
  await demand(0)
  bed.beforeStep = async (step) => void (step === 'drainNode' && (await demand(1)))
  const start = await kube.audit.mark()
  const handle = await bed.start(spec)
  await waitUntil(
    async () =>
      (await kube.audit.since(start)).some(({ subresource, code }) => subresource === 'eviction' && code === 429),
    {
      for: 'the budget to block the drain',
    },
  )
  expect(await podNames()).toEqual(before)
  await demand(0)

  expect(await bed.endOf(handle)).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
  expect((await podNames()).filter((name) => before.includes(name))).toEqual([])
  expect(plan).toContain('default/web')
  expect(plan).not.toContain('no-pods')
})
