import { setTimeout as sleep } from 'node:timers/promises'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { EXIT } from '../../src/cli/output/exit-codes.ts'
import { isReady, RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { underTraffic } from '../../test/support/cluster/traffic.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'
import { startHostService } from '../bad-changes/host-faults.ts'
import { changedDefaults } from '../changed-defaults.ts'
import { type Print, printer, printRequests } from '../disruption/requests.ts'
import { placeAwayFrom } from '../disruption/workloads.ts'
import { drainWithKubectl, drainWithNoderoll } from '../drain/command.ts'
import { requireCordoned, requireDrained, requireReady } from '../drain/end-state.ts'
import { sized } from '../size.ts'
import type { Scenario } from './scenarios.ts'

const OLD = ['w-1', 'w-2']
const NEW = ['w-3', 'w-4']
const MOVE = ['-l', 'pool=old', '--to', 'pool=new']
const SHORTER = sized({ full: ['--soak', '2m'], tiny: ['--soak', '1s', '--ready-timeout', '60s'] })
/** After a bad move, the traffic goes on for this time. */
const AFTERMATH_SECONDS = sized({ full: 60, tiny: 1 })

/** Moves the workloads of a new cluster with both tools. Returns the failed requests that noderoll should prevent. */
export async function measureMove(scenario: Scenario): Promise<number> {
  const cluster = await RealCluster.start(UPGRADE, [...OLD, ...NEW])
  try {
    await cluster.kubectl('label', 'nodes', ...OLD, 'pool=old')
    await cluster.kubectl('label', 'nodes', ...NEW, 'pool=new')
    await startHostService(cluster)
    for (const name of NEW) await cluster.hosts.host(name).run('systemctl stop host-service')
    const prefix = `${scenario.name.replaceAll('-', '_')}_`
    await measure(printer('move', `kubectl_${prefix}`), cluster, scenario, () => moveWithKubectl(cluster))
    return await measure(printer('move', prefix), cluster, scenario, () => moveWithNoderoll(cluster, scenario))
  } finally {
    await cluster.close()
  }
}

async function measure(
  print: Print,
  cluster: RealCluster,
  { healthy, victim, mayFailRequests }: Scenario,
  move: () => Promise<void>,
): Promise<number> {
  await placeAwayFrom(cluster, NEW, async () => {
    // A run does not wait for the victim, which may never return.
    if (victim) await cluster.create([victim])
    await cluster.deploy(healthy)
    if (victim) await cluster.kubectl('rollout', 'status', `deployment/${victim.name}`, '--timeout=5m')
  })
  const [, traffic] = await underTraffic(cluster, async () => {
    const startedAt = performance.now()
    await move()
    await cluster.untilWorkloadsRun()
    print('duration', (performance.now() - startedAt) / 1000, 's')
    if (victim) await sleep(AFTERMATH_SECONDS * 1000)
  })
  const failures = printRequests(print, traffic, victim ? [...healthy, victim] : healthy)
  if (victim) print('pods_saved', await podsOnOldNodes(cluster, victim), 'pods')
  return victim && mayFailRequests ? failures - traffic.failuresOf(victim).length : failures
}

/** The recipe in the guides of the clouds. */
async function moveWithKubectl(cluster: RealCluster): Promise<void> {
  await cluster.kubectl('cordon', ...OLD)
  for (const node of OLD) await drainWithKubectl(cluster, node)
  await requireDrained(cluster, OLD)
}

async function moveWithNoderoll(cluster: RealCluster, { victim }: Scenario): Promise<void> {
  const args = [...MOVE, ...changedDefaults('noderoll', SHORTER)]
  const { code } = await drainWithNoderoll(cluster, args)
  if (code !== (victim ? EXIT.failed : EXIT.done)) throw new Error(`the move has ended with exit code ${code}`)
  if (victim === undefined) {
    await requireDrained(cluster, OLD)
    return requireReady(cluster)
  }
  await requireCordoned(cluster, [])
  const back = await podsOnOldNodes(cluster, victim)
  if (back !== victim.replicas) throw new Error(`after the stop, ${back} pods of ${victim.name} run on the old nodes`)
}

async function podsOnOldNodes(cluster: RealCluster, workload: Workload): Promise<number> {
  const pods = (await cluster.podsOf(workload)).filter(({ metadata }) => metadata.deletionTimestamp === undefined)
  return pods.filter((pod) => isReady(pod) && OLD.includes(pod.spec.nodeName)).length
}
