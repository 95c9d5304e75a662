import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client, Connection } from '@temporalio/client'
import { SimulatedCloud } from '../simulation/cloud/cloud.ts'
import type { PlanReport } from '../src/api/activities.ts'
import { startControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { writeKubeconfig } from '../test/support/kubernetes/stand-in.ts'
import { startTemporal } from '../test/support/temporal/temporal.ts'
import { figure } from './figure.ts'
import { listedCluster } from './listed-cluster.ts'
import { HEAP_OF_CHART, LOG_BLOCKS, startMeasuredWorker } from './measured-worker.ts'
import { SERVER_DEFAULTS } from './server-defaults.ts'
import { nodeCount } from './size.ts'

// Measures the plan for the largest cluster that Kubernetes supports. See bench/README.md.
const NAME = 'large-plan'
const NODES = nodeCount({ full: 5_000, tiny: 20 })
process.env.NODE_OPTIONS = `${HEAP_OF_CHART} ${LOG_BLOCKS} ${process.env.NODE_OPTIONS ?? ''}`

const cloud = new SimulatedCloud()
const [kube, temporal, folder] = await Promise.all([
  startControlPlane({ name: NAME, controllerManager: false, scheduler: false }),
  startTemporal(SERVER_DEFAULTS),
  mkdtemp(join(tmpdir(), `noderoll-${NAME}-`)),
  cloud.start(),
])
const large = cloud.state.offerings.find(({ name }) => name === 'large')
if (large === undefined) throw new Error('the simulated cloud has no offering large')
const machines = Array.from({ length: NODES }, (_, index) =>
  cloud.addMachine({ cluster: NAME, name: `w-${index + 1}`, type: 'worker', offering: large.name }),
)
const server = await listedCluster(kube, machines, large)
const access = await writeKubeconfig(folder, { server: server.url, cluster: { 'insecure-skip-tls-verify': true } })
const connection = await Connection.connect({ address: temporal.address })
const worker = await startMeasuredWorker(temporal.address, NAME)

try {
  await plan('resize', 'delete')
  // Nearly each pod then has a finding.
  await plan('refused', 'refuse')
  const page = await fetch(`${server.url}/api/v1/pods?limit=1&continue=${NODES * 10}`)
  figure(NAME, 'pod_bytes', (await page.text()).length, 'bytes')
} finally {
  await worker.end('SIGTERM')
  await connection.close()
  await Promise.all([server.stop(), cloud.close(), kube.stop(), temporal.stop(), rm(folder, { recursive: true })])
}

async function plan(name: string, emptyDir: 'delete' | 'refuse'): Promise<void> {
  const [began, cpuSeconds] = [performance.now(), worker.cpuSeconds()]
  const spec = {
    cluster: NAME,
    kubernetes: { kubeconfig: access.path },
    machines: { provider: 'simulated', url: cloud.url, cluster: NAME },
    pools: { worker: { offering: 'xlarge', maxUnavailable: '10%' } },
    drain: { emptyDir },
    rollout: true,
  }
  const report: PlanReport = await new Client({ connection }).workflow.execute('planRollout', {
    taskQueue: NAME,
    workflowId: name,
    workflowExecutionTimeout: '15 minutes',
    args: [spec],
  })
  if (report.nodeCount !== NODES) throw new Error(`planned ${report.nodeCount}: ${report.refusals}`)
  figure(NAME, `${name}_seconds`, (performance.now() - began) / 1000, 's')
  figure(NAME, `${name}_cpu_seconds`, worker.cpuSeconds() - cpuSeconds, 's')
  figure(NAME, `${name}_result_bytes`, JSON.stringify(report).length, 'bytes')
  figure(NAME, `${name}_longest_block_seconds`, worker.longestBlockSeconds(), 's')
  figure(NAME, `${name}_rss_mb`, worker.peakMb(), 'MB')
}
