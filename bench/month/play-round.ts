import { resetClock, runUntil, seconds, sleep } from '../../test/stories/virtual/clock.ts'
import { Execution } from '../../test/stories/virtual/execution.ts'
import type { World } from '../../test/stories/world/world.ts'
import type { End } from './end.ts'
import { HarmWatch } from './harm-watch.ts'
import { rollAsCarefulLoop } from './models/careful-loop.ts'
import { rollAsKubespray } from './models/kubespray.ts'
import { rollAsKured } from './models/kured.ts'
import { rollWithNoderoll } from './noderoll.ts'
import type { Outcome, Round } from './round.ts'
import { buildWorld } from './virtual-cluster.ts'

/** The last pods that a tool has moved can crash after its end. */
const AFTERMATH_MS = { good: 120_000, bad: 120_000, late: 420_000 }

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
  await sleep(AFTERMATH_MS[round.change])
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
