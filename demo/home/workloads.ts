import type { KubeApi } from '../../simulation/kube-api.ts'
import { RetryLoop } from '../../simulation/kubelets/retry-loop.ts'
import { CloudNativePg } from '../../test/support/operators/cloud-native-pg.ts'
import { Longhorn } from '../../test/support/operators/longhorn.ts'
import { NODES, podsIn } from '../../test/support/operators/operator.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { isReady } from '../applications.ts'
import type { Cleanup } from '../cleanup.ts'
import { APPS, type App, NODE_LABELS } from './apps.ts'
import { BackupJob } from './backup-job.ts'
import { createApp, QUICK_STOP } from './create-app.ts'
import { Placement, WORKERS } from './placement.ts'

const RECONCILE_MS = 500

export const HOME_SIZE = { cluster: 'home', control: 1, workers: WORKERS.length }
export const POSTGRES = { namespace: 'database', name: 'postgres', replicas: 3 }

/** Starts one workload after the other, so that the scheduler places the pods alike in each run. */
export async function startHomeWorkloads(api: KubeApi, cleanup: Cleanup): Promise<void> {
  for (const [node, label] of Object.entries(NODE_LABELS)) {
    await api.ok('PATCH', `${NODES}/${node}`, { metadata: { labels: { [label]: 'true' } } })
  }
  const placement = new Placement(api)
  for (const [namespace, apps] of Object.entries(APPS)) {
    if (namespace !== 'kube-system') await api.ok('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
    for (const [name, app] of Object.entries(apps)) {
      if (app.kind !== 'DaemonSet') await placement.prepareFor(app.replicas ?? 1)
      await createApp(api, namespace, name, app)
      await waitUntil(() => hasStarted(api, namespace, name, app), { for: `the pods of ${namespace}/${name}` })
    }
  }
  await api.ok('POST', podsIn('default'), {
    metadata: { name: 'netshoot', annotations: QUICK_STOP },
    spec: { nodeName: 'w-3', containers: [{ name: 'netshoot', image: 'registry.example/netshoot:1' }] },
  })
  // For the pod of the backup job. The operators name the nodes of their pods.
  await placement.prepareFor(1)
  await startOperators(api, cleanup)
  await waitUntil(() => hasSettled(api), { for: 'the pods and budgets of the operators' })
  await placement.end()
}

async function hasStarted(api: KubeApi, namespace: string, name: string, app: App): Promise<boolean> {
  const pods = await api.list(`${podsIn(namespace)}?labelSelector=app=${name}`)
  const started = pods.filter((pod) => (app.isNeverReady ? pod.status.conditions?.length > 0 : isReady(pod)))
  return started.length === (app.kind === 'DaemonSet' ? WORKERS.length : (app.replicas ?? 1))
}

async function startOperators(api: KubeApi, cleanup: Cleanup): Promise<void> {
  const operators = [
    new Longhorn({ namespace: 'longhorn-system', nodes: WORKERS, claims: /-longhorn$|^postgres-/ }),
    new CloudNativePg({ ...POSTGRES, on: WORKERS.slice(0, POSTGRES.replicas), primary: 1 }),
    new BackupJob(),
  ]
  const reconcile = async (): Promise<void> => {
    for (const operator of operators) await operator.reconcile(api)
  }
  await reconcile()
  // Longhorn adds the budget of a pod in its next round.
  await reconcile()
  const loop = new RetryLoop(reconcile)
  const timer = setInterval(() => loop.wake(), RECONCILE_MS)
  cleanup.add(() => {
    clearInterval(timer)
    loop.close()
  })
}

async function hasSettled(api: KubeApi): Promise<boolean> {
  const [pods, budgets] = [await api.list('/api/v1/pods'), await api.list('/apis/policy/v1/poddisruptionbudgets')]
  const neverReady = Object.values(APPS).flatMap((apps) => Object.values(apps).filter((app) => app.isNeverReady))
  return (
    pods.filter((pod) => !isReady(pod)).length === neverReady.length &&
    budgets.every(({ status }) => status.expectedPods > 0 && status.currentHealthy === status.expectedPods)
  )
}
