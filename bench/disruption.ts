import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ensureHaproxy, UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import type { Act } from '../simulation/cloud/cloud-state.ts'
import { installRelease } from '../test/compatibility/releases.ts'
import type { Offering } from '../test/support/cluster/host-cloud.ts'
import { allowStartFirst, Installation, resizeTo, type Spec } from '../test/support/cluster/installation.ts'
import { behindBalancer } from '../test/support/cluster/load-balancer.ts'
import { isReady, NODES, PATIENTLY, RealCluster } from '../test/support/cluster/real-cluster.ts'
import type { Workload } from '../test/support/cluster/workloads.ts'
import { waitUntil } from '../test/support/wait.ts'
import { measureRequests, printer, type Run } from './disruption/requests.ts'
import { INGRESS, placeOnFirstNode, placeWorkloads, SLOW, WORKLOADS } from './disruption/workloads.ts'
import { figure } from './figure.ts'
import { SERVER_DEFAULTS } from './server-defaults.ts'
import { sized } from './size.ts'

const SIZE = sized({
  full: { nodes: NODES, controlSeconds: 30 },
  tiny: { nodes: NODES.slice(0, 1), controlSeconds: 1 },
})

const { values: OPTIONS } = parseArgs({
  options: { tiny: { type: 'boolean' }, 'only-ingress': { type: 'boolean' }, against: { type: 'string' } },
})

/** The cluster has no route out, so this must come first. */
export async function installPrograms(): Promise<void> {
  await ensureHaproxy()
  if (OPTIONS.against !== undefined) await installRelease(OPTIONS.against)
}

/** Restarts the nodes of the real cluster in four ways, and counts the failed requests. See bench/README.md. */
export async function measureDisruption(): Promise<void> {
  const cluster = await RealCluster.start(UPGRADE)
  let noderoll: Installation | undefined
  try {
    noderoll = await Installation.start(cluster, SERVER_DEFAULTS)
    await cluster.kubectl('label', 'nodes', ...SIZE.nodes, 'pool=restarted')
    await allowStartFirst(cluster)
    if (!OPTIONS['only-ingress']) await compare(cluster, noderoll)
    const { failures } = await measureIngress('ingress_', cluster, noderoll)
    if (OPTIONS.against !== undefined) {
      const earlier = await Installation.startRelease(cluster, await installRelease(OPTIONS.against), SERVER_DEFAULTS)
      await measureIngress('earlier_ingress_', cluster, earlier).finally(() => earlier.close())
    }
    if (failures > 0) throw new Error(`${failures} requests through the load balancer failed`)
  } finally {
    await noderoll?.close()
    await cluster.close()
  }
}

async function compare(cluster: RealCluster, noderoll: Installation): Promise<void> {
  await placeWorkloads(cluster)
  const idle = await measure('control_', cluster, () => sleep(SIZE.controlSeconds * 1000))
  if (idle.failures > 0) throw new Error('requests fail without a rollout; run the benchmark on a less busy machine')
  await measure('plain_', cluster, () => roll(cluster, noderoll, { slowStart: false, drain: { startFirst: [] } }))

  await placeWorkloads(cluster)
  const ours = await measure('', cluster, () => roll(cluster, noderoll, {}))

  await placeWorkloads(cluster)
  await measure('kubectl_', cluster, () => restartWithKubectl(cluster, 'large', []))

  await placeWorkloads(cluster)
  const careful = await measure('careful_', cluster, () => restartWithKubectl(cluster, 'small', WORKLOADS))
  figure('disruption', 'wall_over_careful_loop', ours.seconds / careful.seconds, 'ratio')
  // The pods of `slow` start in turn. The first one moves twice, because it has only unchanged nodes to go to.
  const leastSeconds = (SIZE.nodes.length + 1) * SLOW.startSeconds
  if (leastSeconds > 0) figure('disruption', 'wall_over_least', ours.seconds / leastSeconds, 'ratio')
  if (ours.failures > 0) throw new Error(`${ours.failures} requests failed with the defaults`)
}

/** A single pod on the first node gets all its requests through a load balancer. */
async function measureIngress(prefix: string, cluster: RealCluster, noderoll: Installation): Promise<Run> {
  await placeOnFirstNode(cluster, [INGRESS])
  return behindBalancer(cluster, INGRESS, () => measure(prefix, cluster, () => roll(cluster, noderoll, {}), [INGRESS]))
}

/** Gives the nodes the offering that they do not have. */
async function roll(cluster: RealCluster, noderoll: Installation, changes: Partial<Spec>): Promise<void> {
  const allHave = (wanted: Offering) => SIZE.nodes.every((name) => cluster.cloud.machine(name).offering === wanted)
  const offering = allHave('large') ? 'small' : 'large'
  const restarted = { type: 'worker', select: { labels: { pool: 'restarted' } }, offering } as const
  const { code, output } = await noderoll.roll({ ...resizeTo(offering, cluster), pools: { restarted }, ...changes })
  console.error(output)
  if (code !== 0 || !allHave(offering))
    throw new Error(`the rollout did not resize all nodes; its exit code is ${code}`)
}

function measure(
  prefix: string,
  cluster: RealCluster,
  action: () => Promise<void>,
  workloads: readonly Workload[] = WORKLOADS,
): Promise<Run> {
  return measureRequests(printer('disruption', prefix), cluster, workloads, action)
}

/** A script that uncordons each node when it is Ready after its restart. It then waits for the `awaited` workloads. */
async function restartWithKubectl(
  cluster: RealCluster,
  offering: Offering,
  awaited: readonly Workload[],
): Promise<void> {
  const { api, cloud } = cluster
  const acts: Act[] = [{ kind: 'stop' }, { kind: 'setOffering', offering }, { kind: 'start' }]
  for (const name of SIZE.nodes) {
    const readNode = () => api.ok('GET', `/api/v1/nodes/${name}`)
    const { bootID } = (await readNode()).status.nodeInfo
    await cluster.kubectl('drain', name, '--ignore-daemonsets', '--timeout=5m')
    for (const act of acts) {
      cloud.act(name, act)
      await cloud.untilMachine(
        name,
        `is done with ${act.kind}`,
        ({ operation }) => operation === null,
        PATIENTLY.timeoutMs,
      )
    }
    const isBack = () => readNode().then((node) => isReady(node) && node.status.nodeInfo.bootID !== bootID)
    await waitUntil(isBack, { for: `the restart of ${name}`, ...PATIENTLY })
    await cluster.kubectl('uncordon', name)
    for (const workload of awaited)
      await cluster.kubectl('rollout', 'status', `deployment/${workload.name}`, '--timeout=5m')
  }
}
