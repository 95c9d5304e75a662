import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { SimulatedCluster } from '../simulation/cluster.js'
import { waitUntil } from '../test/support/wait.js'
import { BenchBed } from './bed.js'
import { DEPLOYMENTS, deploy } from './deployment.js'
import { restartDirectly } from './direct.js'
import { figure } from './figure.js'
import { physicalSeconds } from './physical.js'
import { replaceAll } from './scale-set.js'
import { nodeCount, sized } from './size.js'

const WORKERS = nodeCount({ full: 20, tiny: 2 })
const PODS_PER_NODE = sized({ full: 10, tiny: 1 })
const GRACE_SECONDS = 1
const STEP_MS = sized({ full: 1_000, tiny: 10 })
const DELAYS = { stopMs: STEP_MS, changeMs: 0, startMs: STEP_MS, bootMs: 3 * STEP_MS }
const NO_DELAYS = { stopMs: 0, changeMs: 0, startMs: 0, bootMs: 0 }

const bed = await BenchBed.open()
const cluster = await bed.startCluster({ workers: WORKERS, delays: DELAYS })
await addPods()

const slow = await bed.roll(await bed.spec(cluster, { pools: { worker: { offering: 'medium' } } }), 'overhead')
expectDone(slow.result.done.count)
figure('overhead', 'wall', slow.seconds, 's')
const physical = physicalOf(cluster)
figure('overhead', 'physical', physical, 's')
figure('overhead', 'wall_over_physical', slow.seconds / physical, 'ratio')

const direct = await directly('large')
figure('overhead', 'direct', direct, 's')
figure('overhead', 'wall_over_direct', slow.seconds / direct, 'ratio')

cluster.cloud.log.clear()
const loopSeconds = await kubectlLoop(cluster)
figure('overhead', 'kubectl_loop', loopSeconds, 's')
figure('overhead', 'kubectl_loop_over_physical', loopSeconds / physicalOf(cluster), 'ratio')

Object.assign(cluster.cloud.state.delays, NO_DELAYS)
await bed.kube.api.ok('DELETE', `${DEPLOYMENTS}/bench`)
await waitUntil(async () => (await bed.kube.api.list('/api/v1/pods')).length === 0, {
  for: 'the deletion of all pods',
  timeoutMs: 120_000,
})
const fast = await bed.roll(await bed.spec(cluster, { pools: { worker: { offering: 'medium' } } }), 'engine')
expectDone(fast.result.done.count)
figure('overhead', 'engine_seconds_per_node', fast.seconds / WORKERS, 's')
figure('overhead', 'direct_seconds_per_node', (await directly('large')) / WORKERS, 's')
await cluster.close({ deleteNodes: true })

// Replace the instances of a scale set one at a time: create one, drain an old one, delete it.
const times = { createMs: STEP_MS, deleteMs: STEP_MS }
const bootSeconds = Array.from({ length: WORKERS }, () => DELAYS.bootMs / 1000)
const options = { workers: WORKERS, surge: 1, delays: times, bootSeconds, whenReady: addPods }
const replacing = await replaceAll(bed, options, 'replace')
const shortest = WORKERS * ((times.createMs + times.deleteMs + DELAYS.bootMs) / 1000 + GRACE_SECONDS)
figure('overhead', 'replace_wall', replacing, 's')
figure('overhead', 'replace_physical', shortest, 's')
figure('overhead', 'replace_wall_over_physical', replacing / shortest, 'ratio')
await bed.close()

function addPods(): Promise<void> {
  return deploy(bed.kube.api, 'bench', WORKERS * PODS_PER_NODE, { terminationGracePeriodSeconds: GRACE_SECONDS })
}

function physicalOf({ cloud }: SimulatedCluster): number {
  return physicalSeconds(cloud.log.acts(), cloud.state.delays, GRACE_SECONDS)
}

function expectDone(count: number): void {
  if (count !== WORKERS) throw new Error(`${count} of ${WORKERS} nodes were rolled`)
}

/** Does the work of the rollout without noderoll and Temporal, one node at a time. Returns the duration in seconds. */
async function directly(offering: string): Promise<number> {
  const startedAt = performance.now()
  for (const machine of cluster.machines) await restartDirectly(bed.kube.api, cluster, machine, offering)
  return (performance.now() - startedAt) / 1000
}

/**
 * Restarts all nodes with a shell script: cordon, drain, stop, start, wait for Ready, uncordon. Returns the duration in
 * seconds.
 */
async function kubectlLoop({ cloud, machines }: SimulatedCluster): Promise<number> {
  const kubeconfig = await bed.kube.kubeconfigFile()
  const script = machines
    .map(
      ({ id, name }) => `
kubectl drain ${name} --ignore-daemonsets --delete-emptydir-data
curl -sf -X POST ${cloud.url}/machines/${id}/stop
until curl -sf ${cloud.url}/machines/${id} | grep -q '"power":"stopped"'; do sleep 0.5; done
curl -sf -X POST ${cloud.url}/machines/${id}/start
until curl -sf ${cloud.url}/machines/${id} | grep -q '"power":"running"'; do sleep 0.5; done
kubectl wait --for=condition=Ready node/${name} --timeout=5m
kubectl uncordon ${name}`,
    )
    .join('\n')
  const startedAt = performance.now()
  const folder = bed.kube.access.kubectl.replace(/\/kubectl$/, '')
  const shell = spawn('bash', ['-ec', script], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, KUBECONFIG: kubeconfig, PATH: `${folder}:${process.env.PATH}` },
  })
  let said = ''
  shell.stderr.on('data', (chunk) => {
    said += chunk
  })
  const [code] = await once(shell, 'close')
  if (code !== 0) throw new Error(`the kubectl loop failed: ${said.slice(-500)}`)
  return (performance.now() - startedAt) / 1000
}
