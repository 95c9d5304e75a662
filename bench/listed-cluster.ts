import { randomUUID } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import type { SimulatedMachine, SimulatedOffering } from '../simulation/cloud/cloud-state.ts'
import { NO_TEST_PODS } from '../src/providers/kubernetes/test-pod/manifest.ts'
import type { ControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { json, type StandIn, standIn } from '../test/support/kubernetes/stand-in.ts'
import { realNode } from './large-objects.ts'
import { budget, daemonSet, REPLICAS, readyPod, readyWorkload, service } from './large-workloads.ts'
import type { NewObject } from './store-in-etcd.ts'

const DAEMON_SETS = ['network', 'logs', 'metrics']
const APP_PODS_PER_NODE = 27
const APPS_PER_NAMESPACE = 20

export interface Collection {
  readonly size: number
  at(index: number): object
}

/**
 * Serves the large lists of a cluster like that of `scale`, and passes all other requests to a real API server. It makes
 * each page on request, so a large cluster needs no time to load.
 */
export async function listedCluster(
  kube: ControlPlane,
  machines: readonly SimulatedMachine[],
  offering: SimulatedOffering,
): Promise<StandIn> {
  const collections = await collectionsOf(kube, machines, offering)
  return await standIn(async (path, outgoing, incoming) => {
    const { pathname, searchParams: query } = new URL(path, kube.url)
    const collection = isWholeList(query) ? collections[pathname] : undefined
    if (query.has('watch')) {
      outgoing.flushHeaders()
      setTimeout(() => outgoing.end(), Number(query.get('timeoutSeconds')) * 1000).unref()
    } else if (collection === undefined) {
      const sent = await text(incoming)
      const { status, body } = await (sent ? kube.api.call('POST', path, JSON.parse(sent)) : kube.api.call('GET', path))
      json(outgoing, body, status)
    } else if (incoming.headers['accept-encoding'] === 'gzip') {
      const packed = gzipSync(JSON.stringify(pageOf(collection, query)), { level: 1 })
      outgoing.writeHead(200, { 'content-encoding': 'gzip' }).end(packed)
    } else json(outgoing, pageOf(collection, query))
  })
}

export async function collectionsOf(
  kube: ControlPlane,
  machines: readonly SimulatedMachine[],
  offering: SimulatedOffering,
): Promise<Readonly<Record<string, Collection>>> {
  const nodes = machines.map((machine) => stored(realNode(machine, offering)))
  const apps = (machines.length * APP_PODS_PER_NODE) / REPLICAS
  return {
    '/api/v1/nodes': { size: nodes.length, at: (index) => nodes[index] ?? {} },
    '/api/v1/pods': await podsOn(kube, machines),
    '/api/v1/services': { size: apps, at: (app) => ofApp(app, service) },
    '/apis/apps/v1/deployments': { size: apps, at: (app) => ofApp(app, (name) => readyWorkload('Deployment', name)) },
    '/apis/policy/v1/poddisruptionbudgets': { size: Math.floor(apps / 2), at: (index) => ofApp(2 * index, budget) },
  }
}

export function isWholeList(query: URLSearchParams): boolean {
  return !query.has('fieldSelector') && [null, NO_TEST_PODS].includes(query.get('labelSelector'))
}

async function podsOn({ api }: ControlPlane, machines: readonly SimulatedMachine[]): Promise<Collection> {
  for (const name of DAEMON_SETS) await api.ok('POST', '/apis/apps/v1/namespaces/default/daemonsets', daemonSet(name))
  await api.call('POST', '/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } })
  const model = await api.ok('POST', '/api/v1/namespaces/default/pods?dryRun=All', readyPod('ReplicaSet', 'app', 'w-1'))
  const volumes = [{ name: 'config', emptyDir: {} }]
  const agents = machines.length * DAEMON_SETS.length
  return {
    size: agents + machines.length * APP_PODS_PER_NODE,
    at: (index) => {
      const node = machines[index % machines.length]?.name ?? ''
      const agent = DAEMON_SETS[Math.floor(index / machines.length)]
      const pod = agent
        ? stored(readyPod('DaemonSet', agent, node), 'default')
        : ofApp(Math.floor((index - agents) / REPLICAS), (app) => readyPod('ReplicaSet', app, node))
      return { ...pod, metadata: { ...model.metadata, ...pod.metadata }, spec: { ...model.spec, ...pod.spec, volumes } }
    },
  }
}

function ofApp(app: number, make: (name: string) => NewObject): NewObject {
  return stored(make(`application-${app}`), `team-${Math.floor(app / APPS_PER_NAMESPACE)}`)
}

function stored(object: NewObject, namespace?: string): NewObject {
  return { ...object, metadata: { ...object.metadata, namespace, uid: randomUUID(), resourceVersion: '1' } }
}

function pageOf({ size, at }: Collection, query: URLSearchParams): object {
  const from = Number(query.get('continue'))
  const to = Math.min(size, from + Number(query.get('limit')))
  return {
    metadata: { resourceVersion: '1', ...(to < size && { continue: String(to) }) },
    items: Array.from({ length: to - from }, (_, index) => at(from + index)),
  }
}
