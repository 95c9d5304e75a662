import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { KubeApi } from '../../../simulation/kube-api.js'
import { startEmbeddedKubernetes } from '../../../simulation/kubernetes/embedded-kubernetes.js'
import { READER } from '../../support/kubernetes/with-reader.js'

const HOST = 'kubernetes.io/hostname'
const APPS = '/apis/apps/v1/namespaces/default'
const CORE = '/api/v1/namespaces/default'
const RUNNING = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const PENDING = { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] }

export interface FixedNode {
  readonly labels?: Readonly<Record<string, string>>
  readonly taint?: string
  readonly isCordoned?: true
  readonly ready?: 'False' | 'Unknown'
}

export interface FixedApp {
  /** The node of each pod. An empty name means that the scheduler has found none. */
  readonly on: readonly string[]
  readonly kind?: 'StatefulSet' | 'DaemonSet' | 'Pod' | 'Job'
  readonly cpu?: number
  readonly spec?: object
  readonly minAvailable?: number
  /** It has a local volume on its first node. */
  readonly isLocal?: true
  readonly status?: object
  readonly podMetadata?: object
  readonly podStatus?: object
  readonly budgetStatus?: object
  /** Its pods are terminating. */
  readonly isDeleted?: true
}

export interface Fixed {
  /** Each has 4 CPUs. */
  readonly nodes: Readonly<Record<string, FixedNode>>
  readonly apps?: Readonly<Record<string, FixedApp>>
  /** The resources that the user lacks of deploy/read-only.yaml. */
  readonly without?: readonly string[]
}

/** Starts a Kubernetes without controllers, in which each pod is where the test puts it. Returns a kubeconfig. */
export async function fixedCluster({ nodes, apps = {}, without = [] }: Fixed): Promise<string> {
  const text = await readFile(new URL('../../../deploy/read-only.yaml', import.meta.url), 'utf8')
  const [role, , binding] = parseAllDocuments(text).map((one) => one.toJS())
  for (const rule of role.rules) rule.resources &&= rule.resources.filter((one: string) => !without.includes(one))
  const kubernetes = await startEmbeddedKubernetes({ users: [{ name: READER }], objects: [role, binding] })
  kubernetes.controllerManager.pause()
  kubernetes.scheduler.pause()
  const api = new KubeApi({ url: kubernetes.url, ca: kubernetes.ca, token: kubernetes.token('admin') })
  const folder = await mkdtemp(join(tmpdir(), 'noderoll-check-'))
  onTestFinished(async () => {
    api.close()
    await Promise.all([kubernetes.close(), rm(folder, { recursive: true })])
  })
  for (const [name, node] of Object.entries(nodes)) await addNode(api, name, node)
  const dead = Object.keys(nodes).filter((name) => nodes[name]?.ready === 'Unknown')
  for (const [name, app] of Object.entries(apps)) await addApp(api, name, app, dead)
  await writeFile(join(folder, 'kubeconfig'), kubernetes.kubeconfig({ user: READER, name: 'prod' }))
  return join(folder, 'kubeconfig')
}

async function create(api: KubeApi, path: string, name: string, object: object, status: object): Promise<void> {
  await api.ok('POST', path, { ...object, metadata: { name, ...Reflect.get(object, 'metadata') } })
  await api.ok('PATCH', `${path}/${name}/status`, { status })
}

async function addNode(api: KubeApi, name: string, { labels, taint, isCordoned, ready }: FixedNode): Promise<void> {
  const capacity = { cpu: '4', memory: '16Gi', pods: '110' }
  const metadata = { labels: { [HOST]: name, 'kubernetes.io/os': 'linux', ...labels } }
  const conditions = [{ type: 'Ready', status: ready ?? 'True' }]
  await create(api, '/api/v1/nodes', name, { metadata }, { capacity, allocatable: capacity, conditions })
  const taints = taint ? [{ key: taint, effect: 'NoSchedule' }] : null
  await api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { taints, unschedulable: isCordoned } })
}

async function addApp(api: KubeApi, name: string, app: FixedApp, dead: readonly string[]): Promise<void> {
  const { on, kind = 'Deployment', cpu = 0.1, minAvailable, isLocal } = app
  const labels = { app: name, 'pod-template-hash': 'abc' }
  const selector = { matchLabels: { app: name } }
  const volumeMounts = isLocal ? [{ name: 'data', mountPath: '/data' }] : []
  const spec = {
    containers: [{ name, image: 'app', resources: { requests: { cpu: String(cpu) } }, volumeMounts }],
    ...(isLocal && { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] }),
    ...app.spec,
  }
  const workload = { spec: { selector, replicas: on.length, template: { metadata: { labels }, spec } } }
  if (kind !== 'Pod' && kind !== 'Job')
    await create(api, `${APPS}/${kind.toLowerCase()}s`, name, workload, app.status ?? {})
  const owner = kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-abc` } : { kind, name }
  const apiVersion = kind === 'Job' ? 'batch/v1' : 'apps/v1'
  const ownerReferences = kind === 'Pod' ? [] : [{ ...owner, apiVersion, uid: name, controller: true }]
  for (const [index, nodeName] of on.entries()) {
    const pod = { metadata: { labels, ownerReferences, ...app.podMetadata }, spec: { ...spec, nodeName } }
    await create(api, `${CORE}/pods`, `${name}-${index}`, pod, app.podStatus ?? (nodeName ? RUNNING : PENDING))
    if (app.isDeleted || (dead.includes(nodeName) && kind === 'StatefulSet'))
      await api.ok('DELETE', `${CORE}/pods/${name}-${index}`)
  }
  if (isLocal) await addVolume(api, name, on[0] ?? '')
  if (minAvailable === undefined) return
  const currentHealthy = on.filter((node) => node && !dead.includes(node)).length
  const counts = { expectedPods: on.length, currentHealthy, desiredHealthy: minAvailable }
  const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
  const status = { ...counts, disruptionsAllowed: currentHealthy - minAvailable, ...app.budgetStatus }
  await create(api, budgets, name, { spec: { selector, minAvailable } }, status)
}

async function addVolume(api: KubeApi, name: string, node: string): Promise<void> {
  const accessModes = ['ReadWriteOnce']
  const nodeSelectorTerms = [{ matchExpressions: [{ key: HOST, operator: 'In', values: [node] }] }]
  const source = { local: { path: '/data' }, nodeAffinity: { required: { nodeSelectorTerms } } }
  const spec = { ...source, accessModes, capacity: { storage: '1Gi' }, claimRef: { namespace: 'default', name } }
  await api.ok('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec })
  await api.ok('POST', `${CORE}/persistentvolumeclaims`, {
    metadata: { name },
    spec: { accessModes, volumeName: name, resources: { requests: spec.capacity } },
  })
}
