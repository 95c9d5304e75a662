import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import type { ContainerReport } from '../../../simulation/kubelets/container.ts'

/** A machine with its Node. One of the two can be missing. */
export interface Server {
  readonly name: string
  /** Servers of the same group, such as a scale set, can replace each other. */
  readonly group: string
  readonly isRunning: boolean
  readonly isReady: boolean
  /** True if a rollout has cordoned the node, and has neither returned it nor put it into quarantine. */
  readonly isLeftCordoned: boolean
  /** The bad conditions of the Node, and the taints with which Kubernetes keeps pods off a Ready node. */
  readonly troubles: readonly string[]
  readonly size: string
  /** The allocatable amounts of extended resources, by name. */
  readonly devices: Readonly<Record<string, number>>
  /** The Ready static pods, without the name of the node. */
  readonly staticPods: readonly string[]
}

/** `unclear`: the pod is Ready after several crashes. Times in whole seconds do not show yet if its loop has ended. */
type PodState = 'available' | 'starting' | 'unclear' | 'down'

export interface Workload {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  /** Null if the workload has no number of replicas, such as a DaemonSet. */
  readonly replicas: number | null
  readonly pods: { readonly node: string; readonly state: PodState }[]
}

export interface World {
  readonly servers: readonly Server[]
  readonly workloads: readonly Workload[]
}

interface Owner {
  readonly kind: string
  readonly name: string
  readonly controller?: boolean
}

const APPS = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet']
/** The pods of these owners are not meant to run again. */
const NO_WORKLOADS = ['Job', 'Node']
/** A kubelet forgets earlier crashes after a run of this length. */
const STABLE_MS = 600_000

export async function readWorld(api: KubeApi, machines: readonly SimulatedMachine[], limitMs = 30_000): Promise<World> {
  const signal = AbortSignal.timeout(limitMs)
  const list = async (path: string): Promise<KubeObject[]> =>
    (await api.ok('GET', path, undefined, { signal })).items ?? []
  const listApps = async (kind: string) =>
    (await list(`/apis/apps/v1/${kind.toLowerCase()}s`)).map((app) => ({ ...app, kind }))
  const [nodes, pods, ...apps] = await Promise.all([list('/api/v1/nodes'), list('/api/v1/pods'), ...APPS.map(listApps)])
  // The pods of a deleted Node stay until Kubernetes collects them.
  const places = new Set([undefined, ...nodes.map(({ metadata }) => metadata.name)])
  const livePods = pods.filter(({ spec }) => places.has(spec.nodeName))
  return { servers: serversOf(machines, nodes, livePods), workloads: workloadsOf(apps.flat(), livePods) }
}

function serversOf(
  machines: readonly SimulatedMachine[],
  nodes: readonly KubeObject[],
  pods: readonly KubeObject[],
): Server[] {
  const byName = new Map(nodes.map((node) => [node.metadata.name, node]))
  const byProviderId = new Map(nodes.map((node) => [node.spec?.providerID, node]))
  const unmatched = new Set(nodes)
  const servers = machines.map(({ name, providerId, power, runsKubelet }): Server => {
    const node = byName.get(name) ?? byProviderId.get(providerId)
    if (node !== undefined) unmatched.delete(node)
    const isRunning = power === 'running'
    const isReady = isRunning && (node === undefined ? !runsKubelet : hasReadyCondition(node))
    return {
      name,
      group: groupOf(providerId),
      isRunning,
      isReady,
      isLeftCordoned: isLeftCordoned(node),
      ...equipmentOf(node, pods),
    }
  })
  const groups = new Set(servers.map(({ group }) => group))
  // The Node of a deleted machine stays for a moment, and can still look Ready.
  const withoutMachine = [...unmatched].filter(({ spec }) => !groups.has(groupOf(spec?.providerID ?? '')))
  return servers.concat(
    withoutMachine.map((node) => ({
      ...{ name: node.metadata.name, group: node.metadata.name, isRunning: true },
      ...{ isReady: hasReadyCondition(node), isLeftCordoned: isLeftCordoned(node) },
      ...equipmentOf(node, pods),
    })),
  )
}

function equipmentOf(
  node: KubeObject | undefined,
  pods: readonly KubeObject[],
): Pick<Server, 'troubles' | 'size' | 'devices' | 'staticPods'> {
  const name = node?.metadata.name
  const devices = Object.entries(node?.status?.allocatable ?? {}).filter(([resource]) => resource.includes('/'))
  const mirrors = pods.filter((pod) => pod.spec.nodeName === name && ownerOf(pod)?.kind === 'Node')
  return {
    troubles: troublesOf(node),
    size: node?.metadata.labels?.['node.kubernetes.io/instance-type'] ?? '',
    devices: Object.fromEntries(devices.map(([resource, amount]) => [resource, Number(amount)])),
    staticPods: mirrors.filter(hasReadyCondition).map(({ metadata }) => metadata.name.replace(`-${name}`, '')),
  }
}

function troublesOf(node: KubeObject | undefined): string[] {
  const conditions: { type: string; status: string }[] = node?.status?.conditions ?? []
  const taints: { key: string; effect: string }[] = node?.spec?.taints ?? []
  // These three taints follow the cordon and the condition Ready with a delay.
  const ofKubernetes = /^node\.kubernetes\.io\/(?!unschedulable|not-ready|unreachable)/
  return [
    ...conditions.flatMap(({ type, status }) =>
      status === 'True' && /Pressure$|^NetworkUnavailable$/.test(type) ? type : [],
    ),
    ...taints.flatMap(({ key, effect }) =>
      effect !== 'PreferNoSchedule' && ofKubernetes.test(key) ? `the taint ${key}` : [],
    ),
  ]
}

function groupOf(providerId: string): string {
  return providerId.slice(0, providerId.lastIndexOf('/')).toLowerCase()
}

function isLeftCordoned(node: KubeObject | undefined): boolean {
  const has = (mark: string) => node?.metadata.annotations?.[`noderoll.io/${mark}`] !== undefined
  return node?.spec?.unschedulable === true && (has('attempt') || has('failure')) && !has('quarantine')
}

function workloadsOf(apps: readonly KubeObject[], pods: readonly KubeObject[]): Workload[] {
  const keyOf = (kind: string | undefined, namespace: string | undefined, name: string) =>
    [kind, namespace, name].join()
  const objects = new Map(apps.map((app) => [keyOf(app.kind, app.metadata.namespace, app.metadata.name), app]))
  const workloads = new Map<string, Workload>()
  for (const [key, app] of objects) {
    const { name, namespace = '', deletionTimestamp } = app.metadata
    if (deletionTimestamp !== undefined || ownerOf(app)?.kind === 'Deployment') continue
    workloads.set(key, { kind: app.kind ?? '', namespace, name, replicas: app.spec.replicas ?? null, pods: [] })
  }
  for (const pod of pods) {
    const { namespace = '' } = pod.metadata
    const direct = ownerOf(pod)
    if (direct === undefined || NO_WORKLOADS.includes(direct.kind)) continue
    // A placeholder exists to lose its room.
    if (pod.spec.priority < 0) continue
    const above = ownerOf(objects.get(keyOf(direct.kind, namespace, direct.name)))
    const { kind, name } = above?.kind === 'Deployment' ? above : direct
    const key = keyOf(kind, namespace, name)
    if (!APPS.includes(kind) && !workloads.has(key))
      workloads.set(key, { kind, namespace, name, replicas: null, pods: [] })
    workloads.get(key)?.pods.push({ node: pod.spec.nodeName ?? '', state: stateOf(pod) })
  }
  return [...workloads.values()]
}

function stateOf(pod: KubeObject): PodState {
  const containers: ContainerReport[] = pod.status?.containerStatuses ?? []
  if (pod.metadata.deletionTimestamp !== undefined) return 'down'
  if (!hasReadyCondition(pod))
    return pod.spec.nodeName && pod.status?.phase === 'Pending' && containers.length === 0 ? 'starting' : 'down'
  const leadMs = Math.min(...containers.map(msBeyondLastCrash))
  if (leadMs < 1_000) return 'down'
  return leadMs < 2_000 ? 'unclear' : 'available'
}

/** Returns by how much the present run has outlived the last one. One restart is no loop, nor is the restart of a boot. */
function msBeyondLastCrash({ restartCount, state, lastState }: ContainerReport): number {
  const last = lastState?.terminated
  if (restartCount < 2 || last === undefined || last.reason.endsWith('Unknown') || !state.running) return Infinity
  const livedMs = Date.parse(last.finishedAt) - Date.parse(last.startedAt)
  return livedMs < STABLE_MS ? Date.now() - Date.parse(state.running.startedAt) - livedMs : Infinity
}

function ownerOf(object: KubeObject | undefined): Owner | undefined {
  const { ownerReferences = [] } = (object?.metadata ?? {}) as { readonly ownerReferences?: readonly Owner[] }
  return ownerReferences.find(({ controller }) => controller)
}

function hasReadyCondition({ status }: KubeObject): boolean {
  const conditions: { type: string; status: string }[] = status?.conditions ?? []
  return conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True')
}
