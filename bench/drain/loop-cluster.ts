import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { addDns } from '../../test/support/cluster/cluster-dns.ts'
import { installClient } from '../../test/support/cluster/database-client.ts'
import { addOverlay } from '../../test/support/cluster/overlay.ts'
import { isReady, PATIENTLY, type RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { AGENT, type Workload } from '../../test/support/cluster/workloads.ts'
import { waitUntil } from '../../test/support/wait.ts'
import { startHostService } from '../bad-changes/host-faults.ts'
import { deployDatabases } from '../databases/deploy.ts'
import type { Database } from '../databases/scenario.ts'
import { BUDGET, placeOnFirstNode, SINGLE } from '../disruption/workloads.ts'

/** The primary begins on the first node. */
export const PAIR: Database = {
  name: 'pair',
  kind: 'postgres',
  nodes: ['w-1', 'w-2'],
  hasProbeAndBudget: true,
  lateSeconds: 0,
}
export const SERVICES: readonly Workload[] = [BUDGET, SINGLE]
const DAEMON_SET: Workload = { ...AGENT, withoutHostService: 'crashes' }

/** Adds an overlay network, cluster DNS, a DaemonSet, two web servers and PostgreSQL. */
export async function furnish(cluster: RealCluster): Promise<void> {
  await addOverlay(cluster)
  await Promise.all([addDns(cluster), installClient(cluster), startHostService(cluster)])
  await placeOnFirstNode(cluster, [SINGLE])
  await cluster.deploy([BUDGET, DAEMON_SET])
  await deployDatabases(cluster, [PAIR])
  // With a PDB, the next drain of each tool would wait for the database.
  await cluster.kubectl('delete', 'pdb', PAIR.name)
}

/** Returns at once, like a maintenance script whose last line starts the reboot. */
export function beginReboot(host: SimulatedHost): Promise<string> {
  return host.run('systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot')
}

export async function bootIdOf({ api }: RealCluster, { name }: SimulatedHost): Promise<string> {
  return (await api.ok('GET', `/api/v1/nodes/${name}`)).status.nodeInfo.bootID
}

/** A Node stays Ready during a short reboot, so this also waits for a new boot id. */
export async function untilRebooted({ api }: RealCluster, { name }: SimulatedHost, oldBootId: string): Promise<void> {
  const isBack = async (): Promise<boolean> => {
    const node = await api.ok('GET', `/api/v1/nodes/${name}`)
    return node.status.nodeInfo.bootID !== oldBootId && isReady(node)
  }
  await waitUntil(isBack, { for: `the reboot of ${name}`, ...PATIENTLY, everyMs: 200 })
}
