import { randomUUID } from 'node:crypto'
import type { NewObject } from './store-in-etcd.ts'

export const REPLICAS = 10
const MAY_LOSE = 2
const HASH = '7d9c5b6f48'
const DIGEST = '0123456789abcdef'.repeat(4)
/** The containers of each pod, with their numbers of environment variables. */
const CONTAINERS: Readonly<Record<string, number>> = { main: 30, proxy: 10 }

export const WHOLE_BUDGET = {
  observedGeneration: 1,
  expectedPods: REPLICAS,
  currentHealthy: REPLICAS,
  desiredHealthy: REPLICAS - MAY_LOSE,
  disruptionsAllowed: MAY_LOSE,
  disruptedPods: null,
}

type Kind = 'Deployment' | 'ReplicaSet' | 'DaemonSet'

/** Makes a pod that has just become Ready. With its `managedFields`, it has about 10 kB. */
export function readyPod(kind: 'ReplicaSet' | 'DaemonSet', app: string, nodeName: string): NewObject {
  const { metadata, spec } = podTemplate(app)
  const at = new Date().toISOString()
  const conditions = ['PodScheduled', 'PodReadyToStartContainers', 'Initialized', 'ContainersReady', 'Ready']
  return {
    metadata: { ...metadata, name: `${app}-${randomUUID().slice(0, 8)}`, ownerReferences: [owner(kind, app)] },
    spec: { ...spec, nodeName },
    status: {
      phase: 'Running',
      startTime: at,
      conditions: conditions.map((type) => ({ type, status: 'True', lastTransitionTime: at })),
      containerStatuses: Object.keys(CONTAINERS).map((name) => ({
        name,
        image: imageOf(app, name),
        imageID: `${imageOf(app, name)}@sha256:${DIGEST}`,
        containerID: `containerd://${DIGEST}`,
        restartCount: 0,
        ready: true,
        started: true,
        state: { running: { startedAt: at } },
      })),
    },
  }
}

export function readyWorkload(kind: 'Deployment' | 'ReplicaSet', app: string): NewObject {
  const ownerReferences = kind === 'ReplicaSet' ? [owner('Deployment', app)] : []
  const updated = kind === 'Deployment' ? { updatedReplicas: REPLICAS } : {}
  return {
    metadata: { ...identityOf(kind, app), labels: { app }, ownerReferences },
    spec: { replicas: REPLICAS, selector: { matchLabels: { app } }, template: podTemplate(app) },
    status: {
      observedGeneration: 1,
      replicas: REPLICAS,
      readyReplicas: REPLICAS,
      availableReplicas: REPLICAS,
      ...updated,
    },
  }
}

export function daemonSet(app: string): object {
  return { metadata: { name: app }, spec: { selector: { matchLabels: { app } }, template: podTemplate(app) } }
}

export function readyOn(nodes: number): object {
  const scheduled = { desiredNumberScheduled: nodes, currentNumberScheduled: nodes, updatedNumberScheduled: nodes }
  return { observedGeneration: 1, numberReady: nodes, numberAvailable: nodes, ...scheduled }
}

export function budget(app: string): NewObject {
  const spec = { selector: { matchLabels: { app } }, maxUnavailable: MAY_LOSE }
  return { metadata: { name: app }, spec, status: WHOLE_BUDGET }
}

/** A headless Service needs no address from the API server. */
export function service(app: string): NewObject {
  return {
    metadata: { name: app },
    spec: { clusterIP: 'None', selector: { app }, ports: [{ port: 8080 }] },
    status: {},
  }
}

function identityOf(kind: Kind, app: string): { name: string; uid: string } {
  return { name: kind === 'ReplicaSet' ? `${app}-${HASH}` : app, uid: `${kind}-${app}` }
}

function owner(kind: Kind, app: string): object {
  return { apiVersion: 'apps/v1', kind, ...identityOf(kind, app), controller: true }
}

function imageOf(app: string, container: string): string {
  return `registry.example.com/${app}/${container}:v1.2.3`
}

function podTemplate(app: string): { metadata: object; spec: object } {
  const standard = ['name', 'instance', 'component', 'part-of'].map((key) => [`app.kubernetes.io/${key}`, app])
  const labels = { app, 'pod-template-hash': HASH, ...Object.fromEntries(standard) }
  const containers = Object.entries(CONTAINERS).map(([name, variables], at) => ({
    name,
    image: imageOf(app, name),
    env: Array.from({ length: variables }, (_, n) => ({ name: `SETTING_${n}`, value: `value-${n}-of-${app}` })),
    ports: [{ containerPort: 8080 + at }],
    readinessProbe: { httpGet: { path: '/ready', port: 8080 + at } },
    livenessProbe: { httpGet: { path: '/alive', port: 8080 + at } },
    resources: { requests: { cpu: '25m', memory: '32Mi' }, limits: { memory: '512Mi' } },
    volumeMounts: [{ name: 'config', mountPath: '/etc/config' }],
  }))
  const tolerations = ['not-ready', 'unreachable'].map((key) => ({
    key: `node.kubernetes.io/${key}`,
    operator: 'Exists',
    effect: 'NoExecute',
  }))
  const volumes = [{ name: 'config', configMap: { name: app } }]
  return {
    metadata: { labels, annotations: { 'checksum/config': DIGEST } },
    spec: { terminationGracePeriodSeconds: 1, containers, tolerations, volumes },
  }
}
