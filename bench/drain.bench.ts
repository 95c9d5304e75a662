import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { KubeObject } from '../simulation/kube-api.js'
import { isReady, type PodObject } from '../simulation/kubelets/pod-object.js'
import { watchLoop } from '../simulation/kubelets/watch-loop.js'
import type { RolloutRequest } from '../src/spec/schema.js'
import { waitUntil } from '../test/support/wait.js'
import { BenchBed } from './bed.js'
import { DEPLOYMENTS, deploy } from './deployment.js'
import { drainDirectly } from './direct.js'
import { figure } from './figure.js'
import { sized } from './size.js'

// Compares `kubectl drain` with the drain activity of a rollout. Each of them drains the same node with the same number
// of pods. The time of the activity includes Temporal's overhead. `floor_seconds` is the shortest possible drain time,
// measured with all evictions in parallel. For equal work, noderoll also evicts all pods at once. The last drain has
// the default pace, and pods that move to another node.
const PODS = sized({ full: 136, tiny: 2 })
const GRACE_SECONDS = 1
const NODE = 'w-1'
const POD_PATH = '/api/v1/namespaces/default/pods'
const AT_ONCE = { workloads: { maxUnavailable: '100%' } }

interface Drain {
  readonly seconds: number
  readonly requests: number
}

const bed = await BenchBed.open()
const cluster = await bed.startCluster({ workers: 2, kubelets: { podsPerNode: 300 } })

const kubectl = await drained(kubectlDrain)
// Each drain makes the control plane slower. For a fair comparison with noderoll, measure `directDrain` before and
// after noderoll's drains, and use the average.
const floors = [await drained(directDrain)]
const drains = [
  await drained(() => noderollDrain('medium', AT_ONCE)),
  await drained(() => noderollDrain('large', AT_ONCE)),
]
floors.push(await drained(directDrain))
const paced = await pacedDrain()
const floorSeconds = mean(floors)
const seconds = mean(drains.map((drain) => drain.seconds))

figure('drain', 'kubectl_seconds', kubectl.seconds, 's')
figure('drain', 'noderoll_seconds', seconds, 's')
figure('drain', 'speedup', kubectl.seconds / seconds, 'ratio')
figure('drain', 'floor_seconds', floorSeconds, 's')
figure('drain', 'over_floor', seconds / floorSeconds, 'ratio')
figure('drain', 'kubectl_requests_per_pod', kubectl.requests / PODS, 'requests')
figure('drain', 'requests_per_pod', mean(drains.map(({ requests }) => requests)) / PODS, 'requests')
figure('drain', 'paced_seconds', paced.seconds, 's')
figure('drain', 'paced_requests_per_pod', paced.requests / PODS, 'requests')
figure('drain', 'paced_least_ready_share', paced.fewestReady / PODS, 'ratio')

await cluster.close()
await bed.close()

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

/** Fills the node with pods, drains it, and removes the pods. */
async function drained<T>(drain: () => Promise<T>): Promise<T> {
  await fillNode()
  const result = await drain()
  await emptyNode()
  return result
}

async function pods(): Promise<KubeObject[]> {
  return bed.kube.api.list(POD_PATH)
}

/**
 * Creates pods that can run only on `NODE`. The drain cordons `NODE`, so the replacements of evicted pods stay pending.
 */
async function fillNode(): Promise<void> {
  const nodeSelector = { 'kubernetes.io/hostname': NODE }
  await deploy(bed.kube.api, 'bench', PODS, { nodeSelector, terminationGracePeriodSeconds: GRACE_SECONDS })
}

async function emptyNode(): Promise<void> {
  await bed.kube.api.ok('PATCH', `/api/v1/nodes/${NODE}`, { spec: { unschedulable: null } })
  await bed.kube.api.ok('DELETE', `${DEPLOYMENTS}/bench`)
  await waitUntil(async () => (await pods()).length === 0, { for: 'no pods', timeoutMs: 120_000 })
}

/** Drains pods that can start on `w-2`. Also returns the lowest number of Ready pods during the rollout. */
async function pacedDrain(): Promise<Drain & { readonly fewestReady: number }> {
  const { api } = bed.kube
  await api.ok('PATCH', '/api/v1/nodes/w-2', { spec: { unschedulable: true } })
  await deploy(api, 'bench', PODS, { terminationGracePeriodSeconds: GRACE_SECONDS })
  await api.ok('PATCH', '/api/v1/nodes/w-2', { spec: { unschedulable: null } })
  const ready = new Set((await pods()).map(({ metadata }) => metadata.uid))
  let fewestReady = ready.size
  const onChange = (kind: string, pod: PodObject): void => {
    if (kind !== 'DELETED' && !pod.metadata.deletionTimestamp && isReady(pod)) ready.add(pod.metadata.uid)
    else ready.delete(pod.metadata.uid)
    fewestReady = Math.min(fewestReady, ready.size)
  }
  const ended = new AbortController()
  const watching = watchLoop(api, POD_PATH, {}, { onList: () => undefined, onChange }, ended.signal)
  const drain = await noderollDrain('small', {})
  ended.abort()
  await watching
  return { ...drain, fewestReady }
}

async function directDrain(): Promise<number> {
  const startedAt = performance.now()
  await drainDirectly(bed.kube.api, NODE)
  return (performance.now() - startedAt) / 1000
}

/** Runs `kubectl drain`. This kubectl has the same version as the control plane. */
async function kubectlDrain(): Promise<Drain> {
  const kubeconfig = await bed.kube.kubeconfigFile()
  const from = await bed.kube.audit.mark()
  const startedAt = performance.now()
  const args = ['drain', NODE, '--ignore-daemonsets', '--delete-emptydir-data']
  await promisify(execFile)(bed.kube.access.kubectl, args, {
    // Set `HOME`, because kubectl writes its discovery cache there. Otherwise, it would write the cache to the current
    // folder.
    env: { KUBECONFIG: kubeconfig, HOME: bed.kube.access.folder },
  })
  const seconds = (performance.now() - startedAt) / 1000
  await bed.kube.audit.settled()
  const asked = await bed.kube.audit.since(from, ({ userAgent }) => userAgent.startsWith('kubectl/'))
  return { seconds, requests: asked.length }
}

async function noderollDrain(offering: string, changes: Partial<RolloutRequest>): Promise<Drain> {
  // Give `w-2` the new offering (VM size) before the rollout, so that the rollout drains only `w-1`.
  cluster.cloud.machine('w-2').offering = offering
  const from = await bed.kube.audit.mark()
  const spec = await bed.spec(cluster, { pools: { worker: { offering } }, ...changes })
  const { result } = await bed.roll(spec, `drain-${offering}`)
  if (result.done.names.join() !== NODE) throw new Error(`rolled ${result.done.names.join()}`)
  const { began, ended } = await drainStep(`drain-${offering}`)
  await bed.kube.audit.settled()
  const asked = await bed.kube.audit.since(
    from,
    ({ userAgent, time }) => userAgent === 'noderoll' && time >= began && time <= ended,
  )
  const evictions = asked.filter(({ subresource, code }) => subresource === 'eviction' && code === 201)
  if (evictions.length !== PODS) throw new Error(`${evictions.length} of ${PODS} pods were evicted`)
  return { seconds: (ended - began) / 1000, requests: asked.length }
}

/** Spans all drain activities, in milliseconds since 1970. Pods that can run only on this node leave in a second one. */
async function drainStep(workflowId: string): Promise<{ began: number; ended: number }> {
  const { events } = await bed.client.workflow.getHandle(workflowId).fetchHistory()
  const asked = events?.filter((one) => one.activityTaskScheduledEventAttributes?.activityType?.name === 'drainNode')
  const done = events?.find(
    (one) =>
      one.activityTaskCompletedEventAttributes?.scheduledEventId?.toString() === asked?.at(-1)?.eventId?.toString(),
  )
  return { began: timeOf(asked?.[0]), ended: timeOf(done) }
}

function timeOf(event: { eventTime?: { seconds?: unknown; nanos?: number | null } | null } | undefined): number {
  return Number(event?.eventTime?.seconds) * 1000 + (event?.eventTime?.nanos ?? 0) / 1_000_000
}
