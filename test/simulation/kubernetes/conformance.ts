import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe } from 'vitest'
import type { CallOptions, KubeAnswer, KubeObject } from '../../../simulation/kube-api.ts'
import { cleanCluster } from '../../support/kubernetes/clean.ts'
import type { ControlPlaneClient } from '../../support/kubernetes/control-plane.ts'
import {
  type ControlPlanePart,
  embeddedControlPlane,
  onlyEmbedded,
} from '../../support/kubernetes/embedded-control-plane.ts'
import { reportedNow } from '../../support/kubernetes/heartbeat.ts'
import { realControlPlane } from '../../support/run/parts.ts'
import { waitUntil } from '../../support/wait.ts'

export const NODES = '/api/v1/nodes'
export const BUDGETS = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
export const PODS = '/api/v1/namespaces/default/pods'
const ROOMY = { cpu: '4', memory: '8Gi', pods: '110' }
const NODE_LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'
export const WORKLOADS = '/apis/apps/v1/namespaces/default'

export const MERGE = 'application/merge-patch+json'
export const STRATEGIC = 'application/strategic-merge-patch+json'
export const JSON_PATCH = 'application/json-patch+json'
export const APPLY = 'application/apply-patch+yaml'

interface Cluster extends ControlPlaneClient {
  readonly apiServer: Pick<ControlPlanePart, 'pause' | 'resume' | 'kill' | 'restart'>
  readonly etcd: Pick<ControlPlanePart, 'pause' | 'resume'>
  readonly controllerManager: Pick<ControlPlanePart, 'pause' | 'resume'>
}

const EMBEDDED = { name: 'the embedded Kubernetes', start: embeddedControlPlane }
const REAL = { name: 'a real control plane', start: realControlPlane }

/**
 * Runs the tests against the embedded Kubernetes (`npm test`) or a real control plane (`npm run test:real`). If the
 * results differ, the embedded Kubernetes is wrong. Each suite gets an empty cluster and its own namespace.
 */
export function onBoth(title: string, suite: Suite): void {
  on(onlyEmbedded() ? EMBEDDED : REAL, title, suite)
}

/** Runs tests that need `kubectl` against a real control plane and against the embedded Kubernetes. */
export function onBothWithKubectl(title: string, suite: Suite): void {
  for (const kind of [REAL, EMBEDDED]) on(kind, title, suite)
}

type Suite = (cluster: () => ClusterUnderTest) => void

function on({ name, start }: typeof EMBEDDED | typeof REAL, title: string, suite: Suite): void {
  describe(`${title}: ${name}`, () => {
    let cluster: ClusterUnderTest
    beforeAll(async () => {
      cluster = await ClusterUnderTest.open(await start())
    })
    afterAll(async () => {
      await cluster.close()
    })
    suite(() => cluster)
  })
}

export class ClusterUnderTest {
  readonly kube: Cluster
  readonly namespace: string

  private constructor(kube: Cluster, namespace: string) {
    this.kube = kube
    this.namespace = namespace
  }

  static async open(kube: Cluster): Promise<ClusterUnderTest> {
    const namespace = `conformance-${randomUUID().slice(0, 8)}`
    // This namespace has no test label, so the cleanup between two tests does not delete it.
    await kube.api.ok('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
    return new ClusterUnderTest(kube, namespace)
  }

  get api() {
    return this.kube.api
  }

  /** Replaces `/NS/` in a path with the namespace of the suite. */
  path(path: string): string {
    return path.replace('/NS/', `/namespaces/${this.namespace}/`)
  }

  async call(method: string, path: string, body?: unknown, contentType?: string): Promise<KubeAnswer> {
    return await this.api.call(method, this.path(path), body, withType(contentType))
  }

  /** Sends a GET request with these headers, by default as the administrator. */
  async callWith(headers: Readonly<Record<string, string>>, path: string): Promise<KubeAnswer> {
    return await this.api.call('GET', this.path(path), undefined, { headers })
  }

  async ok(method: string, path: string, body?: unknown, contentType?: string): Promise<KubeObject> {
    return await this.api.ok(method, this.path(path), body, withType(contentType))
  }

  async get(path: string): Promise<KubeObject> {
    return await this.ok('GET', path)
  }

  async list(path: string): Promise<KubeObject[]> {
    return await this.api.list(this.path(path))
  }

  /** Waits until `holds` returns true for the object, then returns the object. */
  async until(path: string, what: string, holds: (object: KubeObject) => boolean): Promise<KubeObject> {
    return await waitUntil(
      async () => {
        const object = await this.get(path)
        return holds(object) && object
      },
      { for: `${path} to ${what}` },
    )
  }

  /** Adds a node, Ready by default, and waits until the controllers have finished their first updates. */
  async addNode(name: string, { labels = {}, ready = 'True', spec = {}, capacity = ROOMY } = {}): Promise<KubeObject> {
    const hostname = { 'kubernetes.io/hostname': name }
    await this.ok('POST', NODE_LEASES, {
      metadata: { name },
      spec: { holderIdentity: name, renewTime: now() },
    })
    await this.ok('POST', NODES, {
      metadata: { name, labels: { ...hostname, ...labels } },
      spec,
      status: {
        capacity,
        allocatable: capacity,
        conditions: [reportedNow(ready)],
      },
    })
    return await this.until(
      `${NODES}/${name}`,
      'be settled',
      (node) =>
        'node.alpha.kubernetes.io/ttl' in (node.metadata.annotations ?? {}) &&
        (ready !== 'True' || !hasTaint(node, 'node.kubernetes.io/not-ready')),
    )
  }

  /** Adds a pod to a node and sets its status as a kubelet would, by default Running and Ready. */
  async addPod(
    name: string,
    nodeName: string,
    { phase = 'Running', ready = 'True', metadata = {}, spec = {} } = {},
  ): Promise<KubeObject> {
    await this.ok('POST', PODS, {
      metadata: { name, labels: { app: name }, ...metadata },
      spec: { nodeName, tolerations: [{ operator: 'Exists' }], containers: [CONTAINER], ...spec },
    })
    return await this.sayRunning(name, phase, ready)
  }

  async sayRunning(name: string, phase = 'Running', ready = 'True'): Promise<KubeObject> {
    const status = { phase, conditions: [{ type: 'Ready', status: ready }] }
    return await this.ok('PATCH', `${PODS}/${name}/status`, { status })
  }

  async evict(name: string, deleteOptions: object = {}): Promise<KubeAnswer> {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions }
    return await this.call('POST', `${PODS}/${name}/eviction`, eviction)
  }

  async clean(): Promise<void> {
    await cleanCluster(this.kube)
  }

  async close(): Promise<void> {
    await cleanCluster(this.kube)
    await this.call('DELETE', `/api/v1/namespaces/${this.namespace}`)
    this.kube.close()
  }
}

function withType(contentType: string | undefined): CallOptions {
  return contentType === undefined ? {} : { headers: { 'content-type': contentType } }
}

function now(): string {
  return new Date().toISOString().replace('Z', '000Z')
}

export const CONTAINER = { name: 'main', image: 'registry.example/app:1' }

export function hasTaint(node: KubeObject, key: string): boolean {
  return ((node.spec.taints ?? []) as { key: string }[]).some((taint) => taint.key === key)
}

export function conditionOf(object: KubeObject, type: string) {
  const conditions = (object.status?.conditions ?? []) as {
    type: string
    status: string
    reason?: string
    message?: string
  }[]
  return conditions.find((condition) => condition.type === type)
}
