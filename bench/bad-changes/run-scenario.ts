import { setTimeout as sleep } from 'node:timers/promises'
import { UPGRADE } from '../../scripts/programs/cluster-programs.mjs'
import { PATIENTLY, RealCluster } from '../../test/support/cluster/real-cluster.js'
import { untilServiceAnswers } from '../../test/support/cluster/traffic.js'
import { findHarm, findHarmToTrialPod } from './harm.js'
import { type ClusterEvent, changedNodes, NODES, type Scenario } from './scenario.js'
import type { End, Tool } from './tool.js'

export interface Result {
  readonly scenario: Scenario
  readonly end: End
  readonly changed: readonly string[]
  readonly harm: readonly string[]
  /** Includes the start of the cluster. */
  readonly seconds: number
}

/** Lets a tool reboot the nodes of a new cluster, and then looks for harm. */
export async function runScenario(scenario: Scenario, tool: Tool): Promise<Result> {
  const startedAt = performance.now()
  const cluster = await RealCluster.start(UPGRADE, NODES)
  try {
    const healthy = await scenario.setUp(cluster)
    if (scenario.kind === 'bad') await Promise.all(cluster.nodes.map(scenario.plantFault))
    for (const workload of healthy.filter(({ replicas }) => replicas !== 'everyNode'))
      await untilServiceAnswers(cluster, await cluster.serviceOf(workload))

    const rollout = tool.rebootNodes(cluster, scenario.limitSeconds, healthy)
    const [end] = await Promise.all([
      rollout,
      scenario.kind === 'good' && causeEvents(cluster, scenario.events, rollout),
    ])

    const changed = changedNodes(cluster)
    const harm = await findHarm(cluster, healthy)
    if (scenario.kind === 'bad' && end.kind === 'stopped' && harm.length === 0 && changed[0] !== undefined)
      harm.push(...(await findHarmToTrialPod(cluster, scenario.victim, changed[0])))
    return { scenario, end, changed, harm, seconds: (performance.now() - startedAt) / 1000 }
  } finally {
    await cluster.close()
  }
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
