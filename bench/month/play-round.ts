import { resetClock, runUntil, seconds, sleep } from '../../test/stories/virtual/clock.js'
import { Execution } from '../../test/stories/virtual/execution.js'
import type { World } from '../../test/stories/world/world.js'
import type { End } from './end.js'
import { HarmWatch } from './harm-watch.js'
import { rollAsCarefulLoop } from './models/careful-loop.js'
import { rollAsKubespray } from './models/kubespray.js'
import { rollAsKured } from './models/kured.js'
import { rollWithNoderoll } from './noderoll.js'
import type { Outcome, Round } from './round.js'
import { buildWorld } from './virtual-cluster.js'

/** The last pods that a tool has moved can crash after its end. */
const AFTERMATH_MS = 120_000

export function playRound(round: Round): Promise<Outcome> {
  resetClock(false)
  return runUntil(measure(round), () => Execution.current?.wake() ?? false, Infinity)
}

async function measure(round: Round): Promise<Outcome> {
  const world = await buildWorld(round)
  const watch = new HarmWatch(world, round.cluster.apps)
  const began = seconds()
  const end = await roll(world, round)
  const duration = seconds() - began
  await sleep(AFTERMATH_MS)
  return { ...watch.harm, end, seconds: duration, stops: world.stops, cordonedAtEnd: world.cordoned }
}

function roll(world: World, { tool, cluster: { nodes } }: Round): Promise<End> {
  switch (tool.kind) {
    case 'noderoll':
      return rollWithNoderoll(world, tool)
    case 'careful loop':
      return rollAsCarefulLoop(world, nodes, tool)
    case 'kured':
      return rollAsKured(world, nodes, tool)
    case 'kubespray':
      return rollAsKubespray(world, nodes, tool)
  }
}
