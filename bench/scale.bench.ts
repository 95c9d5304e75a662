import { Client, Connection } from '@temporalio/client'
import type { PlanReport } from '../src/api/activities.ts'
import type { RolloutResult } from '../src/api/results.ts'
import { startControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { startTemporal } from '../test/support/temporal/temporal.ts'
import { changedDefaults } from './changed-defaults.ts'
import { CountingRelay } from './counting-relay.ts'
import { figure } from './figure.ts'
import { INDEPENDENT_NODES, LargeCluster, NODES_PER_STEP } from './large-cluster.ts'
import { HEAP_OF_CHART, LOG_BLOCKS, type MeasuredWorker, startMeasuredWorker } from './measured-worker.ts'
import { SERVER_DEFAULTS } from './server-defaults.ts'
import { sized } from './size.ts'

// Measures whether the cost of a node depends on the size of the cluster. See bench/README.md.
const SIZES = sized({ full: process.argv[2] ?? '100,1000', tiny: '50' })
  .split(',')
  .map(Number)
const PODS_PER_NODE = sized({ full: 30, tiny: 5 })
const BATCHES = sized({ full: 4, tiny: 1 })
const SHORT_WAITS = changedDefaults('noderoll', { verify: { settle: 0, testPod: false }, workloads: { timeout: '1m' } })
const TASK_QUEUE = 'bench'
process.env.NODE_OPTIONS = `${HEAP_OF_CHART} ${LOG_BLOCKS} ${process.env.NODE_OPTIONS ?? ''}`

if (!SIZES.every((size, index) => size % NODES_PER_STEP === 0 && size > (SIZES[index - 1] ?? 0))) {
  throw new Error(`the sizes must be ascending multiples of ${NODES_PER_STEP}, such as 100,1000`)
}
changedDefaults('etcd', ['--unsafe-no-fsync'])
const [kube, temporal] = await Promise.all([
  startControlPlane({
    name: 'scale',
    users: [{ name: 'noderoll', groups: ['system:masters'] }],
    controllerManager: false,
    scheduler: false,
  }),
  startTemporal(SERVER_DEFAULTS),
])
const relay = await CountingRelay.start(kube.url)
const kubeconfig = await kube.kubeconfigFile('noderoll', relay.url)
const cluster = new LargeCluster('scale', kube)
await cluster.start()
const connection = await Connection.connect({ address: temporal.address })
const client = new Client({ connection })

/** Number of nodes that `roll` has restarted since the cluster last grew. The next call of `roll` skips these nodes. */
let rolled = 0
for (const size of SIZES) {
  rolled = 0
  const began = performance.now()
  await cluster.growTo(size, PODS_PER_NODE)
  figure('scale', `load_seconds_${size}`, (performance.now() - began) / 1000, 's')
  const worker = await startMeasuredWorker(temporal.address, TASK_QUEUE)
  const last = size === SIZES.at(-1)
  if (last) figure('scale', 'rss_mb_idle', worker.peakMb(), 'MB')
  await planSeconds(worker, last ? '' : `_${size}`)
  await perNode(worker, size)
  figure('scale', `longest_block_seconds_${size}`, worker.longestBlockSeconds(), 's')
  figure('scale', last ? 'rss_mb' : `rss_mb_${size}`, worker.peakMb(), 'MB')
  await worker.end('SIGTERM')
}

const { items } = await kube.api.ok<{ items: object[] }>('GET', '/api/v1/pods?limit=1')
figure('scale', 'pod_bytes', JSON.stringify(items[0]).length, 'bytes')

await connection.close()
await cluster.close()
relay.stop()
await kube.stop()
await temporal.stop()

/**
 * Plans a larger and a smaller size for all nodes, twice. Prints the time of the first plan and the median of the others.
 * The first plan is slower, because a new worker must first list all Kubernetes objects that it needs.
 */
async function planSeconds(worker: MeasuredWorker, suffix: string): Promise<void> {
  const seconds: number[] = []
  const cpuSeconds: number[] = []
  for (let n = 0; n < 4; n++) {
    const began = performance.now()
    const cpu = worker.cpuSeconds()
    const plan = (await client.workflow.execute('planRollout', {
      taskQueue: TASK_QUEUE,
      workflowId: `plan${suffix}-${n}`,
      args: [spec({ offering: n % 2 === 0 ? 'xlarge' : 'small' })],
    })) as PlanReport
    seconds.push((performance.now() - began) / 1000)
    cpuSeconds.push(worker.cpuSeconds() - cpu)
    if (plan.nodeCount !== cluster.machines.length) throw new Error(`planned ${plan.nodeCount}: ${plan.refusals}`)
  }
  const [cold = 0, ...warm] = seconds
  figure('scale', `plan_seconds_cold${suffix}`, cold, 's')
  figure('scale', `plan_seconds${suffix}`, median(warm), 's')
  figure('scale', `plan_cpu_seconds${suffix}`, median(cpuSeconds.slice(1)), 's')
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
}

/**
 * Measures the requests, bytes and seconds for one node. To exclude the fixed cost of a rollout, compares a rollout of
 * several batches with a rollout of one batch.
 */
async function perNode(worker: MeasuredWorker, size: number): Promise<void> {
  // Do not measure the first rollout. It sends more requests, because the new worker must first list all Kubernetes
  // objects that it needs.
  await roll(size, 1, 'first')
  const one = await roll(size, 1, 'one')
  const cpuAtStop = new Map<string, number>()
  const unsubscribe = cluster.cloud.machineChanges.subscribe(({ id, power }) => {
    if (power === 'stopped' && !cpuAtStop.has(id)) cpuAtStop.set(id, worker.cpuSeconds())
  })
  const several = await roll(size, 1 + BATCHES, 'several')
  unsubscribe()
  // The CPU time for the lists of a rollout varies by more than its nodes cost. So this counts only between the lists.
  const cpu = [...cpuAtStop.values()].slice(INDEPENDENT_NODES - 1)
  figure('scale', `cpu_seconds_per_node_${size}`, (Math.max(...cpu) - Math.min(...cpu)) / (cpu.length - 1), 's')
  const each = (of: keyof Cost) => (several[of] - one[of]) / (BATCHES * INDEPENDENT_NODES)
  figure('scale', `requests_per_node_${size}`, each('requests'), 'requests')
  figure('scale', `bytes_per_node_${size}`, each('bytes'), 'bytes')
  figure('scale', `cloud_requests_per_node_${size}`, each('cloud'), 'requests')
  figure('scale', `seconds_per_node_${size}`, each('seconds'), 's')
}

interface Cost {
  readonly requests: number
  readonly bytes: number
  readonly cloud: number
  readonly seconds: number
}

async function roll(size: number, batches: number, name: string): Promise<Cost> {
  const workflowId = `roll-${size}-${name}`
  const nodes = batches * INDEPENDENT_NODES
  // Select nodes that still have their original pods, so that each drain has the same work.
  const selected = cluster.machines.slice(size - rolled - nodes, size - rolled)
  for (const machine of selected) await cluster.makeOutOfDate(machine, 'small')
  rolled += nodes
  const mark = await kube.audit.mark()
  const bytes = relay.bytesReceived
  const cloud = cloudRequests()
  const began = performance.now()
  const result = (await client.workflow.execute('clusterRollout', {
    taskQueue: TASK_QUEUE,
    workflowId,
    args: [spec({ offering: 'large', maxUnavailable: INDEPENDENT_NODES })],
  })) as RolloutResult
  const seconds = (performance.now() - began) / 1000
  if (result.done.count !== nodes) throw new Error(`${result.done.count} of ${nodes} were rolled`)
  await kube.audit.settled()
  const requests = (await kube.audit.since(mark, { user: 'noderoll' })).length
  return {
    requests,
    bytes: relay.bytesReceived - bytes,
    cloud: cloudRequests() - cloud,
    seconds,
  }
}

function cloudRequests(): number {
  return cluster.cloud.log.all().at(-1)?.number ?? 0
}

function spec(worker: { offering: string; maxUnavailable?: number }): unknown {
  return {
    cluster: 'scale',
    kubernetes: { kubeconfig },
    machines: { provider: 'simulated', url: cluster.cloud.url, cluster: cluster.name },
    pools: { worker },
    rollout: true,
    ...SHORT_WAITS,
  }
}
