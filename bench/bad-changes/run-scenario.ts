import { setTimeout as sleep } from 'node:timers/promises'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { podsOnRebootedNodes } from '../../test/support/cluster/exposed-pods.ts'
import { PATIENTLY, RealCluster } from '../../test/support/cluster/real-cluster.ts'
import { untilServiceAnswers } from '../../test/support/cluster/traffic.ts'
import { DATABASE } from './broken-database.ts'
import { type Answers, answersDuring, findHarm, findHarmToTrialPod } from './harm.ts'
import { type BadChange, type ClusterEvent, changedNodes, NODES, type Rescue, type Scenario } from './scenario.ts'
import type { End, Tool } from './tool.ts'

export interface Result {
  readonly scenario: Scenario
  readonly end: End
  readonly changed: readonly string[]
  readonly harm: readonly string[]
  readonly answers?: Answers | undefined
  /** The victim's pods that got to a changed node. */
  readonly exposed?: readonly string[] | undefined
  readonly rescue?: Rescue | undefined
  /** Includes the start of the cluster. */
  readonly seconds: number
}

/** Lets a tool reboot the nodes of a new cluster, and then looks for harm. */
export async function runScenario(scenario: Scenario, tool: Tool): Promise<Result> {
  const startedAt = performance.now()
  const cluster = await RealCluster.start(UPGRADE, NODES)
  try {
    const healthy = await scenario.setUp(cluster)
    const faulty = scenario.kind === 'bad' ? await plantFaults(cluster, scenario) : []
    const readRows = scenario.kind === 'bad' ? await scenario.writeRows?.(cluster) : undefined
    const servers = healthy.filter((workload) => workload !== DATABASE)
    for (const workload of servers.filter(({ replicas }) => replicas !== 'everyNode'))
      await untilServiceAnswers(cluster, await cluster.serviceOf(workload))

    const rollout = tool.rebootNodes(cluster, scenario.limitSeconds, healthy)
    const [end, answers, exposed] = await Promise.all([
      rollout,
      scenario.kind === 'bad' && scenario.keepsAnswering ? answersDuring(cluster, scenario.victim, rollout) : undefined,
      scenario.kind === 'bad' && scenario.breaksEveryPod
        ? podsOnRebootedNodes(cluster, scenario.victim, rollout)
        : undefined,
      scenario.kind === 'good' && causeEvents(cluster, scenario.events, rollout),
    ])

    const changed = changedNodes(cluster)
    const harm = await findHarm(cluster, servers)
    const rescue = await readRows?.()
    if (rescue?.crashes) harm.push(`${DATABASE.name} crashed ${rescue.crashes} times`)
    const broken = changed.find((name) => faulty.includes(name))
    if (scenario.kind === 'bad' && end.kind === 'stopped' && harm.length === 0 && broken !== undefined)
      harm.push(...(await findHarmToTrialPod(cluster, scenario.victim, broken)))
    return { scenario, end, changed, harm, answers, exposed, rescue, seconds: (performance.now() - startedAt) / 1000 }
  } finally {
    await cluster.close()
  }
}

/** Returns the names of the machines with the fault. */
async function plantFaults({ nodes }: RealCluster, { onlyOn, plantFault }: BadChange): Promise<string[]> {
  const hosts = nodes.filter(({ name }) => onlyOn === undefined || name === onlyOn)
  await Promise.all(hosts.map(plantFault))
  return hosts.map(({ name }) => name)
}

async function causeEvents(
  cluster: RealCluster,
  events: readonly ClusterEvent[],
  rollout: Promise<End>,
): Promise<void> {
  for (const { afterReboots, happen } of events) {
    while (changedNodes(cluster).length < afterReboots) {
      const end = await Promise.race([rollout, sleep(PATIENTLY.everyMs)])
      if (end !== undefined) return
    }
    await happen(cluster)
  }
}
