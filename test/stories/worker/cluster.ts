// noderoll's own client of Kubernetes. Only its watches and caches read the store of the simulation directly.

import { isTestPod } from '../../../simulation/kubelets/test-pod.ts'
import { BUDGETS } from '../../../simulation/kubernetes/kinds/budget.ts'
import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import type { ApiObject } from '../../../simulation/kubernetes/objects/api-object.ts'
import type { Resource } from '../../../simulation/kubernetes/objects/resource.ts'
import { resourceOfKind } from '../../../simulation/kubernetes/objects/resources.ts'
import { isFinished, partsOf, templateOf } from '../../../src/core/workloads/workload.ts'
import type { Connections } from '../../../src/ports/connections.ts'
import type { KubernetesApi } from '../../../src/providers/kubernetes/client/api.ts'
import { kubernetesCluster } from '../../../src/providers/kubernetes/cluster.ts'
import { readNode } from '../../../src/providers/kubernetes/nodes/node-record.ts'
import { patchNode } from '../../../src/providers/kubernetes/nodes/nodes.ts'
import { readBudget } from '../../../src/providers/kubernetes/pods/budget-record.ts'
import { indexedPod } from '../../../src/providers/kubernetes/pods/indexed-pod.ts'
import { PodIndex } from '../../../src/providers/kubernetes/pods/pod-index.ts'
import { podMoves } from '../../../src/providers/kubernetes/pods/pod-moves.ts'
import { kubernetesRecords } from '../../../src/providers/kubernetes/records/records.ts'
import { owners, seconds, sleep } from '../virtual/clock.ts'
import type { World } from '../world/world.ts'

const WRITE_MS = 10

export function kubernetesOf(
  world: World,
): Pick<Connections, 'cluster' | 'records'> & { drainRecords: Connections['records'] } {
  const { store } = world
  const api = clientOf(world)
  const [real, records, index] = [kubernetesCluster(api), kubernetesRecords(api, 'kube-system'), podIndexOf(world)]
  const pods = () => index().view(nowMs)
  const nodes = async () => store.list(NODES).map((one) => once(one, readNode))
  const find = (version: string, kind: string, namespace = 'kube-system', name = 'noderoll') =>
    store.find(resourceOfKind(version, kind) as Resource, namespace, name)
  const watch = (kind: Resource, see: (object: ApiObject) => unknown) => {
    const owner = owners.getStore()
    return { close: store.subscribe(({ resource, object }) => resource === kind && !owner?.isLost && see(object)) }
  }
  const podsOn = async (node: string) => [
    ...pods().on(node),
    ...pods().where((pod) => pod.nodeName === node && isFinished(pod)),
  ]
  const servingPod = (uid: string) =>
    world.kubelets.pods.find(({ object, isServing }) => object.metadata.uid === uid && isServing)
  const cluster: Connections['cluster'] = {
    ...real,
    ...podMoves(api, (...input) => index().recordOf(...input)),
    nodes,
    recentNodes: nodes,
    nodesSince: nodes,
    node: async (name) => (await nodes()).find((one) => one.name === name) ?? null,
    patchNode: async (...input) => readNode(await patchNode(api, ...input)),
    watchRecentNodes: (wake) => watch(NODES, () => wake()),
    watchNode: (name, wake) => watch(NODES, ({ metadata }) => metadata.name === name && wake()),
    allPods: async () => pods(),
    podsOn,
    watchAllPods: (wake) => watch(PODS, (pod) => wake(once(pod, indexedPod).id ?? '')),
    keepPodsOn: (node, wake) => ({
      ...watch(PODS, (pod) => (pod as Pod).spec.nodeName === node && wake()),
      current: () => podsOn(node),
    }),
    keepVolumeAttachments: () => ({ close: () => undefined, current: async () => [] }),
    budgets: async () => store.list(BUDGETS).map((one) => once(one, readBudget)),
    workload: async (id, signal) => {
      const { kind, namespace, name } = partsOf(id)
      const found = await once(find('apps/v1', kind, namespace, name), () => real.workload(id, signal))
      // The status of a simulated DaemonSet does not show its update.
      const isUpdating = kind === 'DaemonSet' && new Set(pods().of(id).map(templateOf)).size > 1
      return isUpdating && typeof found === 'object' ? { ...found, isUpdating } : found
    },
    evict: async (...input) => {
      await sleep(WRITE_MS)
      const pod = servingPod(input[0].uid)
      const answer = await real.evict(...input)
      if (answer.kind === 'accepted') world.trace(`  evicts ${input[0].name}`)
      if (answer.kind === 'accepted' && pod) world.takenDown.emit(pod)
      if (answer.kind === 'accepted' && !pod) world.rescues.push(seconds())
      return answer
    },
    stopPod: async (...call) => {
      const [record, mode] = call
      const pod = servingPod(record.uid)
      await real.stopPod(...call)
      if (mode === 'dryRun') return
      world.trace(`  stops ${record.name}`)
      if (pod) world.takenDown.emit(pod)
    },
    isAllowed: async ({ verb, resource }) =>
      !world.story.forbidden?.includes(resource) &&
      !(world.story.mayNotPatchPods && `${verb} ${resource}` === 'patch pods'),
    controlPlanePods: async () => [],
    serverVersion: async () => 'v1.36.0',
    secondsAhead: async () => 0,
    nodeEvent: async () => undefined,
  }
  return {
    cluster,
    drainRecords: kubernetesRecords(api, 'kube-system', 'drains'),
    records: {
      ...records,
      read: (signal) => once(find('v1', 'ConfigMap'), () => records.read(signal)),
      lease: (signal) => once(find('coordination.k8s.io/v1', 'Lease'), () => records.lease(signal)),
    },
  }
}

function clientOf({ api, story }: World): KubernetesApi {
  const forbidden = [...(story.forbidden ?? []), ...(story.mayNotListEvents ? ['events'] : [])]
  const call = async ({ method, path, query, body }: Parameters<KubernetesApi['call']>[0]) => {
    if (method !== undefined && !path.endsWith('/eviction')) await sleep(WRITE_MS)
    if (story.apiSeconds) await sleep(story.apiSeconds * 1000)
    const refused = forbidden.find((resource) => path.endsWith(`/${resource}`))
    const isRefusedPatch = story.mayNotPatchPods && method === 'PATCH' && path.includes('/pods/')
    const answer =
      refused || isRefusedPatch
        ? refusalOf(refused ?? 'pods', refused ? 'list' : 'patch')
        : await api.call(method ?? 'GET', `${path}?${new URLSearchParams(query)}`, body)
    const status = answer.status === 200 ? null : answer.body
    return {
      code: answer.status,
      text: JSON.stringify(answer.body),
      status,
      dateMs: Date.now(),
      retryAfterSeconds: null,
    }
  }
  return { call, proxyTo: () => null } as unknown as KubernetesApi
}

function refusalOf(resource: string, verb: string): { status: number; body: object } {
  const message = `${resource} is forbidden: User "noderoll" cannot ${verb} resource "${resource}"`
  return { status: 403, body: { kind: 'Status', code: 403, reason: 'Forbidden', message } }
}

/** As in a real worker, the watch begins when the first step asks. It rests while no rollout runs. */
function podIndexOf({ store, moments }: World): () => PodIndex {
  let index: PodIndex | undefined
  moments.subscribe((moment) => {
    if (moment.startsWith('run ')) index = undefined
  })
  store.subscribe(({ resource, before, object, deleted }) => {
    if (resource !== PODS || isTestPod(object)) return
    if (deleted) index?.remove(object.metadata.uid, nowMs())
    else index?.update(once(object, indexedPod), { atMs: nowMs(), isLive: before !== null })
  })
  return () => {
    if (index !== undefined) return index
    index = new PodIndex()
    index.replaceAll(
      store
        .list(PODS)
        .filter((pod) => !isTestPod(pod))
        .map((pod) => once(pod, indexedPod)),
      nowMs(),
    )
    return index
  }
}

function nowMs(): number {
  return Math.floor(Date.now() / 1000) * 1000
}

const readings = new WeakMap<object, unknown>()

/** The store replaces an object with each change, so one reading of it is enough. */
function once<T>(object: object | undefined, read: (object: unknown) => T): T {
  if (object === undefined) return read(object)
  if (!readings.has(object)) readings.set(object, read(object))
  return readings.get(object) as T
}
