import { afterEach, beforeAll, expect, it } from 'vitest'
import type { SimulatedCluster, SimulatedClusterOptions } from '../../simulation/cluster.ts'
import { startSimulatedCluster } from '../../simulation/cluster.ts'
import type { KubeObject } from '../../simulation/kube-api.ts'
import { createWorkloads } from '../../simulation/workloads.ts'
import { cleanCluster } from '../support/kubernetes/clean.ts'
import { clientOf, crashingAfter } from '../support/rollout/pod-faults.ts'
import { type RealControlPlane, realControlPlane } from '../support/run/parts.ts'
import { waitUntil } from '../support/wait.ts'

const PODS = '/api/v1/namespaces/default/pods'

let kubernetes: RealControlPlane
let cluster: SimulatedCluster

beforeAll(async () => {
  kubernetes = await realControlPlane()
})

afterEach(async () => {
  await cluster.close()
  await cleanCluster(kubernetes)
})

const start = async (options: Partial<SimulatedClusterOptions> = {}) => {
  cluster = await startSimulatedCluster({
    ...{ kubernetes: kubernetes.accessOf('kubelet'), cluster: 'blue', control: 0, workers: 1 },
    ...options,
  })
}

interface PodWish {
  node?: string
  annotations?: Record<string, string>
  finalizers?: string[]
  graceSeconds?: number
}

const createPod = (name: string, { node = 'w-1', annotations = {}, finalizers = [], graceSeconds = 1 }: PodWish = {}) =>
  kubernetes.api.ok('POST', PODS, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name }, annotations, finalizers },
    spec: {
      ...{ nodeName: node, terminationGracePeriodSeconds: graceSeconds },
      containers: [{ name: 'main', image: 'none' }],
    },
  })

const isReady = ({ status }: KubeObject): boolean =>
  (status?.conditions ?? []).some(
    (condition: { type: string; status: string }) => condition.type === 'Ready' && condition.status === 'True',
  )

const pod = async (name: string) => {
  const answer = await kubernetes.api.call('GET', `${PODS}/${name}`)
  return answer.status === 404 ? null : (answer.body as KubeObject)
}

const untilPod = (name: string, what: string, holds: (pod: KubeObject | null) => boolean) =>
  waitUntil(
    async () => {
      const seen = await pod(name)
      return holds(seen) ? { pod: seen } : null
    },
    { for: `pod ${name} to be ${what}`, everyMs: 10 },
  )

const untilRunning = (name: string) => untilPod(name, 'Ready', (seen) => seen !== null && isReady(seen))

const untilGone = (name: string) => untilPod(name, 'gone', (seen) => seen === null)

const deletePod = (name: string) => kubernetes.api.ok('DELETE', `${PODS}/${name}`)

const stop = async (name = 'w-1') => {
  cluster.cloud.act(name, { kind: 'stop' })
  await cluster.cloud.untilMachine(name, 'is off', ({ power }) => power === 'stopped')
}

it('a simulated kubelet runs a bound pod, and ends it after its grace period', async () => {
  await start()
  await createPod('web', { graceSeconds: 1 })
  const running = (await untilRunning('web')).pod

  const asked = performance.now()
  await deletePod('web')
  await untilGone('web')

  expect(running?.status).toMatchObject({ phase: 'Running', hostIP: cluster.cloud.machine('w-1').ip })
  expect(performance.now() - asked).toBeGreaterThan(900)
})

it('B02 a simulated kubelet deletes a pod only once, and a finalizer keeps the pod', async () => {
  await start()
  await createPod('web', { finalizers: ['example.com/keep'] })
  await untilRunning('web')
  const position = await kubernetes.audit.mark()

  await deletePod('web')
  await untilPod('web', 'ended', (seen) => seen?.metadata.deletionGracePeriodSeconds === 0)
  await kubernetes.api.ok('PATCH', `${PODS}/web`, { metadata: { labels: { touched: 'yes' } } })
  await createPod('after')
  await untilRunning('after')

  expect((await pod('web'))?.metadata.finalizers).toEqual(['example.com/keep'])
  const deletions = (await kubernetes.audit.writes(position, 'kubelet')).filter(({ verb }) => verb === 'delete')
  expect(deletions).toHaveLength(1)
  await kubernetes.api.ok('PATCH', `${PODS}/web`, { metadata: { finalizers: null } })
  await untilGone('web')
})

it('annotations on a simulated pod keep it unready or prevent its termination', async () => {
  await start()
  await createPod('sick', { annotations: { 'simulation.noderoll.io/never-ready': 'true' } })
  await createPod('deaf', {
    annotations: { 'simulation.noderoll.io/ignores-termination': 'true' },
    graceSeconds: 0,
  })
  await untilPod('sick', 'running', (seen) => seen?.status.phase === 'Running')
  await untilRunning('deaf')

  await kubernetes.api.ok('DELETE', `${PODS}/deaf`, { gracePeriodSeconds: 1 })
  await createPod('quick')
  await untilRunning('quick')
  await deletePod('quick')
  await untilGone('quick')

  expect(isReady((await pod('sick')) as KubeObject)).toBe(false)
  expect(await pod('deaf')).not.toBeNull()
  const unset = (key: string) => ({ metadata: { annotations: { [`simulation.noderoll.io/${key}`]: null } } })
  await kubernetes.api.ok('PATCH', `${PODS}/deaf`, unset('ignores-termination'))
  await kubernetes.api.ok('PATCH', `${PODS}/sick`, unset('never-ready'))
  await untilGone('deaf')
  await untilRunning('sick')
})

it('B01 a simulated kubelet never ends a new pod that has the name of a deleted one', async () => {
  await start()
  await createPod('web', { graceSeconds: 1 })
  await untilRunning('web')
  await deletePod('web')
  await kubernetes.api.ok('DELETE', `${PODS}/web`, { gracePeriodSeconds: 0 })

  const replacement = await createPod('web', { graceSeconds: 1 })
  await untilRunning('web')
  await createPod('later', { graceSeconds: 2 })
  await untilRunning('later')
  await deletePod('later')
  await untilGone('later')

  expect((await pod('web'))?.metadata.uid).toBe(replacement.metadata.uid)
})

it('pods on a stopped machine are not Ready and do not end until the machine starts again', async () => {
  await start()
  await createPod('stays')
  await createPod('ends', { graceSeconds: 1 })
  await Promise.all([untilRunning('stays'), untilRunning('ends')])

  await stop()
  await deletePod('ends')
  await untilPod('stays', 'not Ready', (seen) => seen !== null && !isReady(seen))
  expect(await pod('ends')).not.toBeNull()

  cluster.cloud.act('w-1', { kind: 'start' })
  const { pod: back } = await untilRunning('stays')
  await untilGone('ends')

  expect(back?.status.containerStatuses[0].restartCount).toBe(1)
  expect(back?.status.containerStatuses[0].lastState.terminated).toMatchObject({ exitCode: 255, reason: 'Unknown' })
})

it('a pod in a crash loop restarts at once, and then after a growing back-off', async () => {
  await start()
  cluster.kubelets.script('w-1', { backOffMs: 1_000 })
  await createPod('web', { annotations: crashingAfter(700) })

  for (const restartCount of [1, 2]) {
    await untilRunning('web')
    const seen = await untilPod('web', 'in a back-off', (one) => one?.status.containerStatuses[0].state.waiting)

    expect(seen.pod?.status.containerStatuses[0]).toMatchObject({
      ...{ ready: false, restartCount, lastState: { terminated: { exitCode: 1, reason: 'Error' } } },
      state: { waiting: { reason: 'CrashLoopBackOff', message: expect.stringContaining(`back-off ${restartCount}s`) } },
    })
  }
})

it('a node that is cut off keeps its pods Ready, and their clients on other nodes fail', async () => {
  await start({ workers: 2 })
  await createPod('db')
  await createPod('near', { annotations: clientOf('db') })
  await createPod('far', { node: 'w-2', annotations: clientOf('db') })
  await untilRunning('far')

  cluster.kubelets.script('w-1', { isCutOff: true })
  await untilPod('far', 'not Ready', (seen) => seen !== null && !isReady(seen))
  expect((await kubernetes.api.list(PODS)).filter(isReady).map(({ metadata }) => metadata.name)).toEqual(['db', 'near'])

  cluster.kubelets.script('w-1', { isCutOff: false })
  await untilRunning('far')
})

it('simulated control plane nodes have mirror pods of the control plane components', async () => {
  await start({ control: 1 })

  const pods = await waitUntil(
    async () => {
      const found = await kubernetes.api.list('/api/v1/namespaces/kube-system/pods')
      return found.length === 4 && found.every(isReady) ? found : null
    },
    { for: 'four mirror pods that are Ready' },
  )

  expect(pods.map(({ metadata }) => metadata.name).sort()).toEqual([
    'etcd-c-1',
    'kube-apiserver-c-1',
    'kube-controller-manager-c-1',
    'kube-scheduler-c-1',
  ])
  expect(pods.every(({ metadata }) => metadata.annotations?.['kubernetes.io/config.mirror'])).toBe(true)
})

it('simulated kubelets run and end 300 pods within 60 seconds', async () => {
  await start({ workers: 3, kubelets: { podsPerNode: 200 } })
  const names = Array.from({ length: 300 }, (_, index) => `p-${index}`)
  const all = async () => await kubernetes.api.list(PODS)

  const created = performance.now()
  await Promise.all(
    names.map((name, index) =>
      createPod(name, {
        node: `w-${(index % 3) + 1}`,
        annotations: { 'simulation.noderoll.io/termination-ms': '0' },
      }),
    ),
  )
  await waitUntil(async () => (await all()).filter(isReady).length === 300, {
    for: '300 Ready pods',
    everyMs: 100,
    timeoutMs: 60_000,
  })
  await kubernetes.api.ok('DELETE', PODS)
  await waitUntil(async () => (await all()).length === 0, { for: 'no pods', everyMs: 100, timeoutMs: 60_000 })

  expect(performance.now() - created).toBeLessThan(60_000)
})

it('all pods of the demo workloads become Ready, and each budget allows one disruption', async () => {
  await start({ control: 1, workers: 3, machine: { offering: 'large' } })

  await createWorkloads({
    kubernetes: kubernetes.accessOf('kubelet'),
    namespaceLabels: { 'noderoll.test': '1' },
  })

  const shop = '/api/v1/namespaces/shop/pods'
  await waitUntil(
    async () => {
      const pods = await kubernetes.api.list(shop)
      return pods.length === 17 && pods.every(isReady)
    },
    { for: '13 pods and an agent on each of 4 nodes' },
  )
  const budgets = await waitUntil(
    async () => {
      const found = await kubernetes.api.list('/apis/policy/v1/namespaces/shop/poddisruptionbudgets')
      return found.every(({ status }) => status.disruptionsAllowed === 1) ? found : null
    },
    { for: 'budgets that allow one disruption' },
  )
  expect(budgets.map(({ metadata }) => metadata.name).sort()).toEqual(['api', 'orders-db', 'web'])
})

it('a node that cannot start pods stays Ready, keeps its old pods, and starts new pods after a repair', async () => {
  await start()
  await createPod('old')
  await untilRunning('old')

  cluster.kubelets.script('w-1', { cannotStartPods: true })
  await createPod('new')
  const stuck = await untilPod('new', 'reported', (seen) => seen?.status.containerStatuses !== undefined)

  const state = { waiting: { reason: 'ContainerCreating' } }
  expect(stuck.pod?.status).toMatchObject({ phase: 'Pending', containerStatuses: [{ state }] })
  expect(await pod('old')).toSatisfy(isReady)
  expect(await kubernetes.api.ok('GET', '/api/v1/nodes/w-1')).toSatisfy(isReady)
  cluster.kubelets.script('w-1', { cannotStartPods: false })
  await untilRunning('new')
})

it('a kubelet that cannot reach the API server leaves its Node Ready, and its Lease and pods unchanged', async () => {
  await start({ workers: 2, kubelets: { leaseRenewMs: 200 } })
  const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'
  const renewedAt = async (node: string) =>
    Date.parse((await kubernetes.api.ok('GET', `${leases}/${node}`)).spec.renewTime)
  await waitUntil(() => renewedAt('w-1'), { for: 'the first Lease' })

  cluster.kubelets.script('w-1', { cannotReachApiServer: true })
  const cutAt = Date.now()
  await createPod('web')
  await waitUntil(async () => (await renewedAt('w-2')) > cutAt + 400, { for: 'two renewals by the other kubelet' })

  expect(await renewedAt('w-1')).toBeLessThanOrEqual(cutAt)
  expect(await kubernetes.api.ok('GET', '/api/v1/nodes/w-1')).toSatisfy(isReady)
  expect(await pod('web')).not.toSatisfy(isReady)
  cluster.kubelets.script('w-1', { cannotReachApiServer: false })
  await untilRunning('web')
})
