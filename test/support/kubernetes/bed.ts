import { randomUUID } from 'node:crypto'
import { mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { parseAllDocuments } from 'yaml'
import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import type { NodeChange, NodeRecord } from '../../../src/core/model/node.ts'
import type { KubernetesAccess } from '../../../src/core/model/spec.ts'
import type { Cluster } from '../../../src/ports/cluster.ts'
import type { Deadline } from '../../../src/ports/deadline.ts'
import { type PortErrorKind, portErrorKind } from '../../../src/ports/errors.ts'
import { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { kubernetesRecords } from '../../../src/providers/kubernetes/records/records.ts'
import { deadline } from '../deadline.ts'
import { FaultProxy } from '../proxy.ts'
import { type RealControlPlane, realControlPlane } from '../run/parts.ts'
import { waitUntil } from '../wait.ts'
import { cleanCluster, emptyRecords } from './clean.ts'
import type { ControlPlaneClient } from './control-plane.ts'
import { reportedNow } from './heartbeat.ts'

export const NODES = '/api/v1/nodes'
export const PODS = '/api/v1/namespaces/default/pods'
export const BUDGETS = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
const NODE_LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'

const RBAC_FILE = new URL('../../../deploy/rbac.yaml', import.meta.url)
const RBAC_GROUP = 'rbac.authorization.k8s.io'
const PLURALS: Record<string, string> = {
  ClusterRole: 'clusterroles',
  ClusterRoleBinding: 'clusterrolebindings',
  Role: 'roles',
  RoleBinding: 'rolebindings',
}

/** Returns the objects in deploy/rbac.yaml. */
export async function rbacDocuments(): Promise<KubeObject[]> {
  return parseAllDocuments(await readFile(RBAC_FILE, 'utf8')).map((document) => document.toJS())
}

/** Grants the user `noderoll` exactly the permissions that deploy/ grants to a worker. */
export async function grantNoderoll(controlPlane: ControlPlaneClient): Promise<void> {
  await emptyRecords(controlPlane.api)
  for (const object of await rbacDocuments()) {
    if ('subjects' in object) object.subjects = [{ apiGroup: RBAC_GROUP, kind: 'User', name: 'noderoll' }]
    const { name } = object.metadata
    const { namespace } = object.metadata
    const inNamespace = namespace === undefined ? '' : `/namespaces/${namespace}`
    const plural = PLURALS[object.kind ?? '']
    const path = `/apis/${RBAC_GROUP}/v1${inNamespace}/${plural}/${name}?fieldManager=test&force=true`
    const headers = { 'content-type': 'application/apply-patch+yaml' }
    await controlPlane.api.ok('PATCH', path, object, { headers })
  }
  const noderoll = controlPlane.apiOf('noderoll')
  const isAllowed = async (path: string) => (await noderoll.call('GET', path)).status !== 403
  await waitUntil(
    async () => (await isAllowed(NODES)) && (await isAllowed('/api/v1/namespaces/kube-system/configmaps/noderoll')),
    { for: 'the rules to be known' },
  )
  noderoll.close()
}

export interface AccessOptions {
  /** If set, noderoll connects to this proxy instead of the API server. */
  proxy?: FaultProxy
  endpoints?: string[]
}

/**
 * A control plane with a proxy in front of it. noderoll connects through the proxy or directly, and has the permissions
 * of deploy/rbac.yaml.
 */
export class Bed {
  readonly controlPlane: RealControlPlane
  readonly proxy: FaultProxy
  readonly folder: string
  readonly #opened: KubernetesApi[] = []

  private constructor(controlPlane: RealControlPlane, proxy: FaultProxy, folder: string) {
    this.controlPlane = controlPlane
    this.proxy = proxy
    this.folder = folder
  }

  static async start(): Promise<Bed> {
    const controlPlane = await realControlPlane()
    await grantNoderoll(controlPlane)
    const folder = await mkdtemp(join(tmpdir(), 'noderoll-bed-'))
    return new Bed(controlPlane, await FaultProxy.start(controlPlane.access), folder)
  }

  /** A client with administrator rights that bypasses the proxy. */
  get admin(): KubeApi {
    return this.controlPlane.api
  }

  /** Creates new Kubernetes clients for noderoll. By default, they connect through the proxy of this test bed. */
  async open(options: AccessOptions = { proxy: this.proxy }) {
    const access = await this.access(options)
    const api = new KubernetesApi(access)
    this.#opened.push(api)
    return { api, cluster: kubernetesCluster(api), records: kubernetesRecords(api, access.namespace) }
  }

  async access({ proxy, endpoints = [] }: AccessOptions): Promise<KubernetesAccess> {
    const server = proxy?.url ?? this.controlPlane.url
    // Trust the certificates of the API server and of the proxies, because noderoll may connect to any of them.
    const ca = this.controlPlane.access.ca + this.proxy.ca + (proxy?.ca ?? '')
    const path = join(this.folder, `kubeconfig-${new URL(server).port}`)
    // `rename` replaces the file at once. Without it, a drain could read a file that another call is still writing.
    const draft = `${path}.${randomUUID()}`
    await writeFile(draft, this.controlPlane.kubeconfig('noderoll', server, { ca }))
    await rename(draft, path)
    return { kind: 'kubeconfig', path, context: null, endpoints, namespace: 'kube-system' }
  }

  async clean(): Promise<void> {
    await this.proxy.reset()
    await cleanCluster(this.controlPlane)
  }

  async stop(): Promise<void> {
    await Promise.all(this.#opened.map((api) => api.close()))
    await this.proxy.stop()
    this.controlPlane.close()
    await rm(this.folder, { recursive: true })
  }
}

export async function addNode(api: KubeApi, name: string, bootId = `boot-of-${name}`): Promise<KubeObject> {
  await sayAlive(api, name)
  await api.ok('POST', NODES, { metadata: { name, labels: { zone: 'a' } } })
  return await api.ok('PATCH', `${NODES}/${name}/status`, {
    status: { conditions: [reportedNow()], nodeInfo: { bootID: bootId } },
  })
}

/**
 * Creates the node's Lease, because no kubelet runs for this node. Without the Lease, a controller could mark the
 * node's pods as not ready.
 */
async function sayAlive(api: KubeApi, name: string): Promise<void> {
  const { status, text } = await api.call('POST', NODE_LEASES, {
    metadata: { name },
    spec: {
      holderIdentity: name,
      leaseDurationSeconds: 40,
      renewTime: new Date().toISOString().replace('Z', '000Z'),
    },
  })
  // Ignore status 409: the Lease of an earlier node with this name still exists.
  if (status !== 201 && status !== 409) throw new Error(`Lease of ${name}: ${status} ${text}`)
}

/** Adds a node and waits for the first updates by controllers, which could conflict with changes by a test. */
export async function addSettledNode(api: KubeApi, name: string): Promise<KubeObject> {
  await addNode(api, name)
  return await waitUntil(
    async () => {
      const node = await api.ok('GET', `${NODES}/${name}`)
      const isNoted = 'node.alpha.kubernetes.io/ttl' in (node.metadata.annotations ?? {})
      return isNoted && node.spec.taints === undefined && node
    },
    { for: `node ${name} to settle` },
  )
}

/** Reads a node and changes it. Retries if a controller has changed the node in the meantime. */
export async function patchNow(cluster: Cluster, name: string, change: NodeChange): Promise<NodeRecord> {
  for (;;) {
    const node = await cluster.node(name, patient())
    try {
      return await cluster.patchNode(name, node?.resourceVersion ?? '', change, patient())
    } catch (error) {
      if (portErrorKind(error) !== 'conflict') throw error
    }
  }
}

export interface PodOptions {
  /** The value of the pod's label `app`. Default: the name of the pod. */
  app?: string
  phase?: string
  ready?: boolean
  finalizers?: string[]
}

/** Creates a pod on a node and sets the pod's status, because no kubelet runs in these tests. */
export async function addPod(
  api: KubeApi,
  name: string,
  nodeName: string,
  { phase = 'Running', ready = true, finalizers = [], app = name }: PodOptions = {},
): Promise<KubeObject> {
  await api.ok('POST', PODS, {
    metadata: { name, labels: { app }, finalizers },
    spec: { nodeName, tolerations: [{ operator: 'Exists' }], containers: [{ name: 'c', image: 'i' }] },
  })
  return await api.ok('PATCH', `${PODS}/${name}/status`, {
    status: { phase, conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  })
}

/** Adds a disruption budget and waits until its status counts every ready pod. */
export async function addBudget(api: KubeApi, name: string, app: string, minAvailable: number): Promise<KubeObject> {
  await api.ok('POST', BUDGETS, {
    metadata: { name },
    spec: { minAvailable, selector: { matchLabels: { app } } },
  })
  return await waitUntil(
    async () => {
      const budget = await api.ok('GET', `${BUDGETS}/${name}`)
      const ready = (await api.list(`${PODS}?labelSelector=app%3D${app}`)).filter(isReadyPod)
      // A new budget has generation 1. The disruption controller sets `observedGeneration` to this number after it has
      // counted the pods.
      const isCounted = budget.status?.observedGeneration === 1
      return isCounted && budget.status?.currentHealthy === ready.length && budget
    },
    { for: `the count of budget ${name}` },
  )
}

export function isReadyPod({ metadata, status }: KubeObject): boolean {
  const conditions: { type: string; status: string }[] = status?.conditions ?? []
  const isReady = conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True')
  return isReady && metadata.deletionTimestamp === undefined
}

/** A signal that never aborts. */
export function patient(): Deadline {
  return deadline()
}

export function portError(kind: PortErrorKind, message?: RegExp) {
  return expect.objectContaining({
    name: 'PortError',
    kind,
    ...(message && { message: expect.stringMatching(message) }),
  })
}
