import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { KubeApi } from '../../../simulation/kube-api.ts'
import { startEmbeddedKubernetes } from '../../../simulation/kubernetes/embedded-kubernetes.ts'
import type { CheckReport } from '../../../src/client/index.ts'
import { READER } from '../../support/kubernetes/with-reader.ts'

const HOST = 'kubernetes.io/hostname'
const RUNNING = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] }
const PENDING = { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] }

export interface FixedNode {
  /** How many volumes of the driver `disk.example.com` it can attach. */
  readonly disks?: number
  readonly labels?: Readonly<Record<string, string>>
  readonly annotations?: Readonly<Record<string, string>>
  readonly offers?: Readonly<Record<string, string>>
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
  /** For single pods, by their number. */
  readonly podStatuses?: Readonly<Record<number, object>>
  readonly budgetName?: string
  readonly budgetStatus?: object
  /** Its pods are terminating. */
  readonly isDeleted?: true
  /** The source of the volume at each path. A text names a claim, in which POD stands for the name of the pod. */
  readonly mounts?: Readonly<Record<string, string | object>>
  /** Further fields of its container, and of the spec of its workload. */
  readonly container?: object
  readonly workload?: object
  /** The operator that owns its workload and its budget. */
  readonly owner?: string
  /** The spec of its budget, in place of `minAvailable`. */
  readonly budget?: object
  /** The spec of its Service. */
  readonly service?: object
  /** It has a further pod of a newer version, with this status. */
  readonly update?: object
}

export interface FixedClaim {
  /** Fields of its volume. Default: a disk that works on each node. */
  readonly volume?: object
  readonly isDeleted?: true
  readonly metadata?: object
}

export interface Fixed {
  /** Each has 4 CPUs. */
  readonly nodes: Readonly<Record<string, FixedNode>>
  /** A name can begin with a namespace. */
  readonly apps?: Readonly<Record<string, FixedApp>>
  readonly claims?: Readonly<Record<string, FixedClaim>>
  /** The resources that the user lacks of deploy/read-only.yaml. */
  readonly without?: readonly string[]
  /** The user may do everything instead. The plan of a drain needs more than reads. */
  readonly isAdmin?: true
}

/** Starts a Kubernetes without controllers, in which each pod is where the test puts it. Returns a kubeconfig. */
export async function fixedCluster({ nodes, apps = {}, claims = {}, without = [], isAdmin }: Fixed): Promise<string> {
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
  await api.ok('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'placeholder' }, value: -10 })
  const dead = Object.keys(nodes).filter((name) => nodes[name]?.ready === 'Unknown')
  for (const [name, app] of Object.entries(apps)) await addApp(api, name, app, dead)
  for (const [name, claim] of Object.entries(claims)) await addClaim(api, name, claim)
  await writeFile(join(folder, 'kubeconfig'), kubernetes.kubeconfig({ user: isAdmin ? 'admin' : READER, name: 'prod' }))
  return join(folder, 'kubeconfig')
}

async function create(api: KubeApi, path: string, name: string, object: object, status: object): Promise<void> {
  await api.ok('POST', path, { ...object, metadata: { name, ...Reflect.get(object, 'metadata') } })
  await api.ok('PATCH', `${path}/${name}/status`, { status })
}

async function addNode(api: KubeApi, name: string, node: FixedNode): Promise<void> {
  const { labels, annotations, offers, taint, isCordoned, ready } = node
  const capacity = { cpu: '4', memory: '16Gi', pods: '110', ...offers }
  const metadata = { annotations, labels: { [HOST]: name, 'kubernetes.io/os': 'linux', ...labels } }
  const conditions = [{ type: 'Ready', status: ready ?? 'True' }]
  await create(api, '/api/v1/nodes', name, { metadata }, { capacity, allocatable: capacity, conditions })
  const drivers = [{ name: 'disk.example.com', nodeID: name, allocatable: { count: node.disks } }]
  if (node.disks) await api.ok('POST', '/apis/storage.k8s.io/v1/csinodes', { metadata: { name }, spec: { drivers } })
  const taints = taint ? [{ key: taint, effect: 'NoSchedule' }] : null
  await api.ok('PATCH', `/api/v1/nodes/${name}`, { spec: { taints, unschedulable: isCordoned } })
}

async function placeOf(api: KubeApi, full: string): Promise<{ namespace: string; name: string }> {
  const [name = '', namespace = 'default'] = full.split('/').reverse()
  await api.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
  return { namespace, name }
}

async function addApp(api: KubeApi, full: string, app: FixedApp, dead: readonly string[]): Promise<void> {
  const { on, kind = 'Deployment', cpu = 0.1, minAvailable, isLocal } = app
  const { namespace, name } = await placeOf(api, full)
  const [core, apps] = [`/api/v1/namespaces/${namespace}`, `/apis/apps/v1/namespaces/${namespace}`]
  const labels = { app: name, 'pod-template-hash': 'abc' }
  const selector = { matchLabels: { app: name } }
  const mounts = Object.entries({ ...(isLocal && { '/data': name }), ...app.mounts })
  const volumeMounts = mounts.map(([mountPath], at) => ({ name: `v${at}`, mountPath }))
  const specOf = (pod: string) => ({
    containers: [{ name, image: 'app', resources: { requests: { cpu: String(cpu) } }, volumeMounts, ...app.container }],
    volumes: mounts.map(([, source], at) => ({
      name: `v${at}`,
      ...(typeof source === 'string' ? { persistentVolumeClaim: { claimName: source.replace('POD', pod) } } : source),
    })),
    ...app.spec,
  })
  const operator = { apiVersion: 'operator.example.com/v1', kind: app.owner, name: 'main', uid: 'main' }
  const metadata = { ownerReferences: app.owner ? [operator] : [] }
  const template = { metadata: { labels }, spec: specOf(name) }
  const workload = { metadata, spec: { selector, replicas: on.length, template, ...app.workload } }
  if (kind !== 'Pod' && kind !== 'Job')
    await create(api, `${apps}/${kind.toLowerCase()}s`, name, workload, app.status ?? {})
  const addPod = (index: number, nodeName: string, hash: string, status: object) => {
    const owner = kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-${hash}` } : { kind, name }
    const apiVersion = kind === 'Job' ? 'batch/v1' : 'apps/v1'
    const ownerReferences = kind === 'Pod' ? [] : [{ ...owner, apiVersion, uid: name, controller: true }]
    const own = { labels: { ...labels, 'pod-template-hash': hash }, ownerReferences, ...app.podMetadata }
    const pod = { metadata: own, spec: { ...specOf(`${name}-${index}`), nodeName } }
    return create(api, `${core}/pods`, `${name}-${index}`, pod, status)
  }
  for (const [index, nodeName] of on.entries()) {
    await addPod(index, nodeName, 'abc', app.podStatus ?? (nodeName ? RUNNING : PENDING))
    if (app.isDeleted || (dead.includes(nodeName) && kind === 'StatefulSet'))
      await api.ok('DELETE', `${core}/pods/${name}-${index}`)
    if (app.podStatuses?.[index])
      await api.ok('PATCH', `${core}/pods/${name}-${index}/status`, { status: app.podStatuses[index] })
  }
  if (app.update) await addPod(on.length, on[0] ?? '', 'def', app.update)
  if (isLocal) await addClaim(api, full, { volume: { local: { path: '/data' }, ...onlyOn(HOST, on[0] ?? '') } })
  if (app.service)
    await api.ok('POST', `${core}/services`, { metadata: { name }, spec: { selector: { app: name }, ...app.service } })
  if (minAvailable === undefined && app.budget === undefined) return
  const currentHealthy = on.filter((node) => node && !dead.includes(node)).length
  const counts = { expectedPods: on.length, currentHealthy, desiredHealthy: minAvailable }
  const budgets = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`
  const status = { ...counts, disruptionsAllowed: currentHealthy - (minAvailable ?? 0), ...app.budgetStatus }
  await create(
    api,
    budgets,
    app.budgetName ?? name,
    { metadata, spec: { selector, ...(app.budget ?? { minAvailable }) } },
    status,
  )
}

/** The node affinity of a volume. */
export function onlyOn(key: string, value: string): object {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }]
  return { nodeAffinity: { required: { nodeSelectorTerms } } }
}

async function addClaim(api: KubeApi, full: string, { volume, isDeleted, metadata }: FixedClaim): Promise<void> {
  const { namespace, name } = await placeOf(api, full)
  const spec = {
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '1Gi' },
    claimRef: { namespace, name },
    ...volume,
  }
  const claims = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`
  await api.ok('POST', '/api/v1/persistentvolumes', { metadata: { name }, spec })
  await api.ok('POST', claims, {
    metadata: { name, finalizers: ['kubernetes.io/pvc-protection'], ...metadata },
    spec: { accessModes: spec.accessModes, volumeName: name, resources: { requests: spec.capacity } },
  })
  if (isDeleted) await api.ok('DELETE', `${claims}/${name}`)
}

/** One line for each finding: its code, subject and nodes, and the answers for kubectl and noderoll. */
export function linesOf({ findings }: CheckReport): string[] {
  return findings.map(({ code, subject, nodes, plain, noderoll = '-' }) =>
    [code, subject.replace(/^\S+ (default\/)?/, ''), nodes, `${plain}/${noderoll}`].join(' '),
  )
}
