// A runbook's loop: drain a node, patch it, and uncordon it. The patch stops a service that one workload needs.

import { setTimeout as sleep } from 'node:timers/promises'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { underTraffic } from '../../test/support/cluster/traffic.ts'
import { startHostService } from '../bad-changes/host-faults.ts'
import { type Print, printRequests } from '../disruption/requests.ts'
import { BUDGET } from '../disruption/workloads.ts'
import { NEVER_READY_CART } from '../move/scenarios.ts'
import { sized } from '../size.ts'

const CART = { ...NEVER_READY_CART, replicas: 3 }
const AFTERMATH_SECONDS = sized({ full: 30, tiny: 1 })

/** `drain` returns false if the loop must end. Returns the number of failed requests. */
export async function measureBadPatch(
  print: Print,
  cluster: RealCluster,
  drain: (node: string) => Promise<boolean>,
): Promise<number> {
  await cluster.deleteWorkloads()
  await cluster.kubectl('uncordon', ...cluster.nodes.map(({ name }) => name))
  await cluster.untilNodesAcceptPods()
  await startHostService(cluster)
  await cluster.deploy([BUDGET, CART])
  const [patched, traffic] = await underTraffic(cluster, async () => {
    let count = 0
    for (const host of cluster.nodes) {
      if (!(await drain(host.name))) break
      await host.run('systemctl stop host-service')
      await cluster.kubectl('uncordon', host.name)
      count++
    }
    await sleep(AFTERMATH_SECONDS * 1000)
    return count
  })
  print('patched_nodes', patched, 'nodes')
  return printRequests(print, traffic, [BUDGET, CART])
}
