import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import { EXIT } from '../../src/cli/output/exit-codes.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Print } from '../disruption/requests.ts'
import type { Noderoll } from './command.ts'
import { requireCordoned } from './end-state.ts'
import { beginReboot, bootIdOf, furnish, untilRebooted } from './loop-cluster.ts'

/** Times `noderoll uncordon` from the moment at which a rebooted Node is Ready. Only w-2 has a pod that returns. */
export async function timeUncordon(print: Print, cluster: RealCluster, noderoll: Noderoll): Promise<void> {
  const succeed = async (command: string, { name }: SimulatedHost): Promise<void> => {
    const code = await noderoll([command, name, '--yes'])
    if (code !== EXIT.done) throw new Error(`the ${command} of ${name} has ended with exit code ${code}`)
  }
  await furnish(cluster)
  for (const [metric, name] of Object.entries({ seconds: 'w-3', seconds_with_pod: 'w-2' })) {
    const host = cluster.hosts.host(name)
    await succeed('drain', host)
    const bootId = await bootIdOf(cluster, host)
    await beginReboot(host)
    await untilRebooted(cluster, host, bootId)
    const startedAt = performance.now()
    await succeed('uncordon', host)
    print(metric, (performance.now() - startedAt) / 1000, 's')
    await requireCordoned(cluster, [])
  }
}
