import { ensureHaproxy, UPGRADE } from '../scripts/programs/cluster-programs.mjs'
import { behindBalancer } from '../test/support/cluster/load-balancer.ts'
import { RealCluster } from '../test/support/cluster/real-cluster.ts'
import { inOwnNetwork } from './disruption/own-network.ts'
import { measureRequests, type Print, printer, type Run } from './disruption/requests.ts'
import { INGRESS, placeOnFirstNode, placeWorkloads, WORKLOADS } from './disruption/workloads.ts'
import { measureBadPatch } from './drain/bad-patch.ts'
import { buildCommand, drainWithKubectl, drainWithNoderoll } from './drain/command.ts'
import { requireDrained, requireReady } from './drain/end-state.ts'
import { sized } from './size.ts'

// Drains a real node under traffic, with kubectl and with `noderoll drain`. See bench/README.md.
const NODE = 'w-1'
/** The first command on a computer also creates Temporal's database. */
const RUNS = sized({ full: ['first_', ''], tiny: [''] })

type Tool = (print: Print) => Promise<unknown>

await inOwnNetwork(() => Promise.all([ensureHaproxy(), buildCommand()]), compare)

async function compare(): Promise<void> {
  const cluster = await RealCluster.start(UPGRADE)
  try {
    const noderoll = noderollOn(cluster)
    const kubectl: Tool = () => drainWithKubectl(cluster, NODE)
    let failures = 0
    await measure('kubectl_', cluster, kubectl)
    for (const prefix of RUNS) failures += (await measure(prefix, cluster, noderoll)).failures
    await measureIngress('kubectl_ingress_', cluster, kubectl)
    failures += (await measureIngress('ingress_', cluster, noderoll)).failures
    await measureBadPatch(printer('drain', 'kubectl_bad_patch_'), cluster, (node) =>
      drainWithKubectl(cluster, node).then(() => true),
    )
    const drains = async (node: string): Promise<boolean> => (await drainWithNoderoll(cluster, [node])).code === 0
    failures += await measureBadPatch(printer('drain', 'bad_patch_'), cluster, drains)
    if (failures > 0) throw new Error(`${failures} requests failed during noderoll drain`)
  } finally {
    await cluster.close()
  }
}

function noderollOn(cluster: RealCluster): Tool {
  return async (print) => {
    const { code, firstCordonSeconds, afterReadySeconds } = await drainWithNoderoll(cluster, [NODE])
    if (code !== 0) throw new Error(`noderoll drain has ended with exit code ${code}`)
    await requireDrained(cluster, [NODE])
    await requireReady(cluster)
    print('seconds_to_cordon', firstCordonSeconds, 's')
    print('seconds_after_ready', afterReadySeconds, 's')
  }
}

async function measure(prefix: string, cluster: RealCluster, tool: Tool): Promise<Run> {
  const print = printer('drain', prefix)
  await placeWorkloads(cluster)
  return measureRequests(print, cluster, WORKLOADS, () => tool(print))
}

async function measureIngress(prefix: string, cluster: RealCluster, tool: Tool): Promise<Run> {
  const print = printer('drain', prefix)
  await placeOnFirstNode(cluster, [INGRESS])
  return behindBalancer(cluster, INGRESS, () => measureRequests(print, cluster, [INGRESS], () => tool(print)))
}
