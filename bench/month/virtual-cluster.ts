import { sleep } from '../../test/stories/virtual/clock.ts'
import { CREATING_SECONDS } from '../../test/stories/world/kubelets.ts'
import { World } from '../../test/stories/world/world.ts'
import { BUDGETS, NODES } from '../../test/support/operators/operator.ts'
import { PODS_PER_NODE, ZONE_LABEL } from './cluster.ts'
import type { Round } from './round.ts'

const ROOM_PER_NODE = PODS_PER_NODE * 1.5
/** After a bad change, each pod on a changed node crashes so long after it gets Ready. */
const CRASH_SECONDS = { bad: 10, late: 300 }
const POD_AGE_MS = 3_600_000

export async function buildWorld({ cluster: { nodes, apps }, change }: Round): Promise<World> {
  const world = new World({
    nodes: nodes.length,
    room: ROOM_PER_NODE,
    bad: change === 'good' ? undefined : { symptom: CRASH_SECONDS[change] },
    apps: apps.map(({ name, replicas, startSeconds, stopSeconds }) => ({
      name,
      replicas,
      start: Math.round(startSeconds) - CREATING_SECONDS,
      stop: stopSeconds,
    })),
  })
  await world.build()
  await sleep(POD_AGE_MS)
  for (const { name, zone, restartSeconds } of nodes) {
    world.machine(name).restartSeconds = restartSeconds
    await world.api.call('PATCH', `${NODES}/${name}`, { metadata: { labels: { [ZONE_LABEL]: zone } } })
  }
  for (const { name, budget } of apps) {
    const spec = { selector: { matchLabels: { app: name } }, maxUnavailable: budget }
    if (budget !== null) await world.api.call('POST', BUDGETS, { metadata: { name }, spec })
  }
  // A PDB refuses each eviction until its controller has counted the pods.
  await sleep(1_000)
  return world
}
