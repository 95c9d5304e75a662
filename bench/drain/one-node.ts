// Drains one node under traffic.

import { behindBalancer } from '../../test/support/cluster/load-balancer.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { measureRequests, type Print, type Run } from '../disruption/requests.ts'
import { INGRESS, placeOnFirstNode, placeWorkloads, WORKLOADS } from '../disruption/workloads.ts'
import { drainWithKubectl, drainWithNoderoll, type Noderoll } from './command.ts'
import { requireDrained, requireReady } from './end-state.ts'

const NODE = 'w-1'

/** Without `noderoll`, kubectl drains. */
export async function drainWorkloads(print: Print, cluster: RealCluster, noderoll?: Noderoll): Promise<void> {
  await placeWorkloads(cluster)
  judge(await measureRequests(print, cluster, WORKLOADS, () => drain(print, cluster, noderoll)), noderoll)
}

export async function drainIngress(print: Print, cluster: RealCluster, noderoll?: Noderoll): Promise<void> {
  await placeOnFirstNode(cluster, [INGRESS])
  const measure = (): Promise<Run> => measureRequests(print, cluster, [INGRESS], () => drain(print, cluster, noderoll))
  judge(await behindBalancer(cluster, INGRESS, measure), noderoll)
}

async function drain(print: Print, cluster: RealCluster, noderoll?: Noderoll): Promise<void> {
  if (noderoll === undefined) return void (await drainWithKubectl(cluster, NODE))
  const { code, firstCordonSeconds, afterReadySeconds } = await drainWithNoderoll(cluster, [NODE], noderoll)
  if (code !== 0) throw new Error(`noderoll drain has ended with exit code ${code}`)
  await requireDrained(cluster, [NODE])
  await requireReady(cluster)
  print('seconds_to_cordon', firstCordonSeconds, 's')
  print('seconds_after_ready', afterReadySeconds, 's')
}

function judge({ failures }: Run, noderoll?: Noderoll): void {
  if (noderoll && failures > 0) throw new Error(`${failures} requests failed during noderoll drain`)
}
