import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import { withSentences } from '../../support/plan-sentences.ts'
import { answer } from '../../support/proxy.ts'
import { isCordoned } from '../../support/rollout/batch-nodes.ts'
import { addBudget, PODS, runWorkload } from '../../support/rollout/batch-pods.ts'
import { describeRollout } from '../../support/rollout/describe-rollout.ts'
import { readyAfter } from '../../support/rollout/placed-pods.ts'
import { DEPLOYMENTS, NEVER_READY, runSlowDeployment, serving, setReady } from '../../support/rollout/workloads.ts'
import { waitUntil } from '../../support/wait.ts'

const RESIZE = { pools: { worker: { offering: 'large' } } }
const DATABASE = { apiVersion: 'example.com/v1', kind: 'Database', name: 'owner', uid: 'owner' }
const MAIN = { name: 'main', image: 'registry.example/app:1' }

function doneWith(...warnings: RegExp[]): object {
  const result = {
    outcome: 'done',
    pools: [{ outOfDate: 0 }],
    warnings: warnings.map((one) => expect.stringMatching(one)),
  }
  return { kind: 'completed', result }
}

const DONE = doneWith()
const pool = (name: string) => ({ type: 'worker' as const, select: { labels: { pool: name } } })

describeRollout('a rollout that checks workloads completes', { keepsWorker: true, proxy: true }, (bed) => {
  async function start(workers: number): Promise<void> {
    await bed.startCluster({ workers })
    await bed.startWorker()
  }

  async function plan(): Promise<PlanReport> {
    return (await bed.startType('planRollout', bed.spec(RESIZE))).result()
  }

  async function addOwnedPod(name: string, owner: object, spec: object): Promise<void> {
    const ownerReferences = [{ ...owner, controller: true }]
    await bed.kube.api.ok('POST', PODS, {
      metadata: { name, labels: { app: name }, ownerReferences },
      spec: { containers: [MAIN], terminationGracePeriodSeconds: 0, ...spec },
    })
    await waitUntil(async () => (await serving(bed.kube.api, name)).length === 1, { for: `pod ${name}` })
  }

  it('with workloads that were broken before, and with a finished and a running Job', async () => {
    const { api } = bed.kube
    await start(2)
    await runWorkload(api, 'Deployment', 'crashes', {
      on: {},
      replicas: 2,
      annotations: { [NEVER_READY]: 'true' },
      untilReady: false,
    })
    await runWorkload(api, 'Deployment', 'too-many', { on: {}, replicas: 3, apart: true, untilReady: false })
    // The embedded Kubernetes would delete pods whose Job of batch/v1 is missing.
    const job = { apiVersion: 'batch.example.com/v1', kind: 'Job', name: 'report', uid: 'report' }
    for (const name of ['finished', 'running'])
      await addOwnedPod(name, job, { nodeName: 'w-1', restartPolicy: 'Never' })
    await api.ok('PATCH', `${PODS}/finished/status`, { status: { phase: 'Succeeded' } })

    expect(await bed.roll({ ...RESIZE, acceptDataLoss: { workloads: ['default/report'] } })).toMatchObject(DONE)
  })

  it.each(['a budget of zero', 'a webhook'])('with an operator that moves its pod itself, behind %s', async (guard) => {
    const { api } = bed.kube
    const addPod = (nodeName: string) => addOwnedPod('db', DATABASE, { nodeName })
    await start(2)
    await addPod('w-2')
    const message = 'admission webhook "db.example.com" denied the request: the operator moves this pod'
    if (guard === 'a webhook')
      bed.proxy.on({ path: /\/eviction$/ }, answer(429, { kind: 'Status', code: 429, message }))
    else await addBudget(api, 'db', 1)
    const operator = async () => {
      await waitUntil(() => bed.proxy.requests.some(({ path }) => path.endsWith('/eviction')), { for: 'an eviction' })
      await api.ok('DELETE', `${PODS}/db`, { gracePeriodSeconds: 0 })
      await addPod('w-1')
    }

    const { warnings } = withSentences(await plan())
    const [end] = await Promise.all([bed.roll(RESIZE), operator()])

    expect(end).toMatchObject(DONE)
    expect(warnings).toEqual(guard === 'a webhook' ? [] : [expect.stringContaining('may be protecting data')])
  })

  it('with all slots in use while pods of a large Deployment are still starting', async () => {
    const { api } = bed.kube
    await start(4)
    await api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { pool: 'first' } } })
    for (const node of ['w-2', 'w-3', 'w-4'])
      await api.ok('PATCH', `/api/v1/nodes/${node}`, { metadata: { labels: { pool: 'second' } } })
    await runSlowDeployment(api, 'web', { on: {}, replicas: 4 })
    await addReplicasOn('w-4', 20)
    const seen: number[] = []
    let drains = 0
    bed.beforeStep = async (name) => {
      if (name === 'drainNode' && ++drains === 2) seen.push((await bed.nodes()).filter(isCordoned).length)
      // The last node has most of the pods, so its drain waits for their successors.
      if (name === 'drainNode' && drains === 4) readyAfter(bed, 'web', 0)
      if (name === 'awaitWorkloads' && drains > 1) await setReady(api, 'web', true)
    }
    const resize = { offering: 'large', maxUnavailable: 2 }

    const end = await bed.roll({
      pools: { first: { ...pool('first'), ...resize }, second: { ...pool('second'), ...resize } },
    })

    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 4 } } })
    expect(seen).toEqual([2])
  })

  async function addReplicasOn(only: string, replicas: number): Promise<void> {
    const { api } = bed.kube
    const others = (await bed.nodes()).map(({ metadata }) => metadata.name).filter((name) => name !== only)
    const cordon = (unschedulable: boolean) =>
      Promise.all(others.map((name) => api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { unschedulable } })))
    await cordon(true)
    await api.ok('PATCH', `${DEPLOYMENTS}/web`, { spec: { replicas } })
    const areReady = async () => {
      await setReady(api, 'web', true)
      return (await serving(api, 'web')).length === replicas
    }
    await waitUntil(areReady, { for: 'the added replicas' })
    await cordon(false)
  }

  it('without reading the workloads of other nodes', async () => {
    const { api } = bed.kube
    await start(2)
    await api.ok('PATCH', '/api/v1/nodes/w-1', { metadata: { labels: { pool: 'first' } } })
    await api.ok('PATCH', '/api/v1/nodes/w-2', { metadata: { labels: { pool: 'second' } } })
    await runWorkload(api, 'Deployment', 'web', { on: {}, preferred: 'w-1' })
    await runWorkload(api, 'Deployment', 'other', { on: 'w-2' })

    const end = await bed.roll({ pools: { first: { ...pool('first'), offering: 'large' }, second: pool('second') } })

    const paths = bed.proxy.requests.map(({ path }) => path)
    expect(end).toMatchObject({ kind: 'completed', result: { done: { count: 1 } } })
    expect(new Set(paths.filter((path) => path.includes('/deployments/')))).toEqual(new Set([`${DEPLOYMENTS}/web`]))
    // Only the baseline and the last check list all pods, and the plan if no earlier test has filled the cache.
    const selectsSome = /fieldSelector|watch=|labelSelector=(?!%21noderoll)/
    expect(paths.filter((path) => path.includes('/pods?') && !selectsSome.test(path)).length).toBeOneOf([2, 3])
  })

  it('its plan, which shows the impact', async () => {
    await bed.startCluster({ workers: 1, machine: { offering: 'huge', rootDiskGiB: 50 } })
    await bed.startWorker()
    await addOwnedPod('db', DATABASE, {
      containers: [{ ...MAIN, resources: { requests: { cpu: '6' } } }],
    })

    expect((await plan()).impact).toEqual([
      expect.stringContaining('pod default/db will not fit on w-1 with offering large: it requests 6 CPU'),
      expect.stringContaining('Database.example.com default/owner will be down'),
    ])
  })
})
