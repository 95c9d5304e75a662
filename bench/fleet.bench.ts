import { Client, Connection } from '@temporalio/client'
import { type SimulatedCluster, startSimulatedCluster } from '../simulation/cluster.js'
import { NoderollClient } from '../src/client/index.js'
import { type EmbeddedControlPlane, embeddedControlPlane } from '../test/support/kubernetes/embedded-control-plane.js'
import { startTemporal } from '../test/support/temporal/temporal.js'
import { deploy } from './deployment.js'
import { figure } from './figure.js'
import { startMeasuredWorker } from './measured-worker.js'
import { SERVER_DEFAULTS } from './server-defaults.js'
import { sized } from './size.js'

// Resizes many small clusters at the same time on two workers, and kills one worker when half of the machines have been
// stopped. Each drain occupies an activity slot for the grace period of its pod.
const CLUSTERS = sized({ full: 100, tiny: 2 })
const GRACE_SECONDS = sized({ full: 10, tiny: 1 })
const NODES = 3
const AT_ONCE = 2
const TASK_QUEUE = 'bench'
/** Other arguments go to the workers, such as `--activity-slots 20`. */
const WORKER_FLAGS = process.argv.slice(2).filter((arg) => arg !== '--tiny')

interface Member {
  readonly kube: EmbeddedControlPlane
  readonly cluster: SimulatedCluster
}

const temporal = await startTemporal(SERVER_DEFAULTS)
const [survivor, victim] = await Promise.all([
  startMeasuredWorker(temporal.address, TASK_QUEUE, ...WORKER_FLAGS),
  startMeasuredWorker(temporal.address, TASK_QUEUE, ...WORKER_FLAGS),
])
const connection = await Connection.connect({ address: temporal.address })
const noderoll = new NoderollClient({ client: new Client({ connection }), taskQueue: TASK_QUEUE })
let stops = 0
let victimMb = 0
const fleet: Member[] = []
while (fleet.length < CLUSTERS) fleet.push(await startMember(`cluster-${fleet.length + 1}`))

const beganAt = performance.now()
const failures = (await Promise.allSettled(fleet.map(resize))).filter((end) => end.status === 'rejected')
const delays = fleet.flatMap(startDelays).sort((a, b) => a - b)
figure('fleet', 'completed', CLUSTERS - failures.length, 'clusters')
figure('fleet', 'wall', (performance.now() - beganAt) / 1000, 's')
figure('fleet', 'rss_mb', Math.max(victimMb, survivor.peakMb()), 'MB')
figure('fleet', 'median_start_delay_seconds', delays[Math.floor(delays.length / 2)] ?? 0, 's')
figure('fleet', 'longest_start_delay_seconds', delays.at(-1) ?? 0, 's')
for (const { reason } of failures) console.error(String(reason))
if (failures.length > 0) process.exitCode = 1

await Promise.all([survivor.end('SIGKILL'), victim.end('SIGKILL'), connection.close()])
for (const { kube, cluster } of fleet) {
  await cluster.close()
  kube.close()
}
await temporal.stop()

async function startMember(name: string): Promise<Member> {
  const kube = await embeddedControlPlane()
  const cluster = await startSimulatedCluster({
    kubernetes: kube.accessOf('admin'),
    cluster: name,
    control: 0,
    workers: NODES,
    machine: { offering: 'small' },
    kubelets: { leaseRenewMs: 10_000 },
  })
  const pods = { terminationGracePeriodSeconds: GRACE_SECONDS }
  await Promise.all(cluster.machines.map((_, index) => deploy(kube.api, `app-${index + 1}`, 1, pods)))
  cluster.cloud.onRequest({ call: 'stop' }, async () => {
    if (++stops !== Math.ceil((CLUSTERS * NODES) / 2)) return
    victimMb = victim.peakMb()
    await victim.end('SIGKILL')
  })
  return { kube, cluster }
}

async function resize({ kube, cluster }: Member): Promise<void> {
  const rollout = await noderoll.startRollout({
    cluster: cluster.name,
    kubernetes: { kubeconfig: await kube.kubeconfigFile() },
    machines: { provider: 'simulated', ...cluster.access },
    pools: { worker: { offering: 'large', maxUnavailable: AT_ONCE } },
    rollout: true,
    verify: { settle: 0 },
  })
  await rollout.result()
  const left = cluster.machines.filter(({ power, offering }) => power !== 'running' || offering !== 'large')
  if (left.length > 0) throw new Error(`${left.length} machines of ${cluster.name} do not run with their new size`)
}

/** Returns the seconds from each stop to the next start. These machines stop and change at once, so all of it is delay. */
function startDelays({ cluster }: Member): number[] {
  const acts = cluster.cloud.log.acts().filter(({ effective }) => effective)
  return acts
    .filter(({ call }) => call === 'stop')
    .map((stop) => {
      const start = acts.find(({ call, machine, at }) => call === 'start' && machine === stop.machine && at >= stop.at)
      return ((start?.at ?? Date.now()) - stop.at) / 1000
    })
}
