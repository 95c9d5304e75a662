// Resizes small clusters in virtual time, and compares each rollout with the least time that its workloads allow.

import { diceOf } from '../test/stories/dice.ts'
import { DNS } from '../test/stories/draw-test-pod.ts'
import { Player } from '../test/stories/player.ts'
import type { App, End, Network, Story } from '../test/stories/story.ts'
import { tell } from '../test/stories/tell.ts'
import { CREATING_SECONDS } from '../test/stories/world/kubelets.ts'
import { figure } from './figure.ts'
import { sized } from './size.ts'

const MIXES = sized({ full: 5, tiny: 1 })
const MACHINE_SECONDS = 90
const DAEMON_SECONDS = 10

interface Resize {
  readonly story: Story
  readonly end: End
}

const player = new Player()
for (const nodes of sized({ full: [3, 6], tiny: [3] })) {
  // A rollout leaves its last node empty.
  const [first, repeated] = [await resize(nodes, nodes), await resize(nodes, nodes - 1)]
  const seconds = mean(first.map(({ end }) => end.seconds))
  figure('small', `seconds_${nodes}`, seconds, 's')
  figure('small', `wall_over_least_${nodes}`, seconds / mean(first.map(leastSeconds)), 'ratio')
  figure('small', `outage_seconds_${nodes}`, mean(first.flatMap(outagesOfWriters)), 's')
  figure('small', `repeated_seconds_${nodes}`, mean(repeated.map(({ end }) => end.seconds)), 's')
  figure('small', `repeated_outage_seconds_${nodes}`, mean(repeated.flatMap(outagesOfWriters)), 's')
}
const nodes = sized({ full: 6, tiny: 3 })
const secondsWith = async (network: Network | null): Promise<number> =>
  mean((await resize(nodes, nodes, network)).map(({ end }) => end.seconds))
const untested = await secondsWith(null)
figure('small', 'test_pod_seconds_per_node', ((await secondsWith({})) - untested) / nodes, 's')
await player.close()

/** Without a network, the spec has no test pod. */
async function resize(nodes: number, usedNodes: number, network: Network | null = {}): Promise<Resize[]> {
  const resizes: Resize[] = []
  for (let seed = 1; seed <= MIXES; seed++) {
    const spec = network ? {} : { verify: { testPod: false } }
    const apps = appsOf(nodes, usedNodes, seed)
    const story: Story = {
      nodes,
      room: 100,
      machineSeconds: MACHINE_SECONDS,
      apps,
      spec,
      isExact: true,
      ...(network && { network }),
    }
    const { ends } = await player.play(story)
    const [end] = ends
    if (end?.type !== 'done' || end.wrongs.length > 0)
      throw new Error(`a good resize went wrong:\n${tell(story, ends)}`)
    resizes.push({ story, end })
  }
  return resizes
}

function appsOf(nodes: number, usedNodes: number, seed: number): App[] {
  const { pick, chance } = diceOf(seed)
  const placesFrom = (first: number, replicas: number): string[] =>
    Array.from({ length: replicas }, (_, at) => `w-${((first + at) % usedNodes) + 1}`)
  const stopSeconds = (): number => (chance(0.1) ? 30 : pick(5, 1))
  const forEachNode = (count: number, name: string, replicas: number, more: Partial<App> = {}): App[] =>
    Array.from({ length: count * nodes }, (_, at) => ({
      name: `${name}${at}`,
      on: placesFrom(at, replicas),
      start: pick(5, 10, 15, 30),
      stop: stopSeconds(),
      ...more,
    }))
  return [
    ...forEachNode(3, 'single', 1),
    ...forEachNode(2, 'writer', 1, { volume: 'ReadWriteMany' }),
    ...forEachNode(1, 'pair', 2),
    { ...DNS, on: placesFrom(0, 2), isCritical: true, start: 2, stop: 5 },
    { name: 'db', kind: 'StatefulSet', on: placesFrom(0, 3), budget: true, start: 30, stop: 5 },
    { name: 'cni', kind: 'DaemonSet', isCritical: true, start: 5 },
    { name: 'logs', kind: 'DaemonSet', start: DAEMON_SECONDS },
  ]
}

/** One node at a time: the shortest drain of the same pods, the machine, and the start of its DaemonSets. */
function leastSeconds({ story, end }: Resize): number {
  const drainOf = (node: string): number => {
    const moved = end.moves.filter(({ from }) => from === node)
    return Math.max(...story.apps.map((app) => leavingSeconds(app, moved.filter((one) => one.app === app.name).length)))
  }
  return end.stopped.reduce((sum, node) => sum + drainOf(node) + MACHINE_SECONDS + DAEMON_SECONDS, 0)
}

/** The pods of an app leave one at a time. A single replica without a volume waits for its own successor. */
function leavingSeconds({ kind, on, volume, start = 0, stop = 0 }: App, pods: number): number {
  if (pods === 0) return 0
  const awaited = on?.length === 1 && !volume ? pods : pods - 1
  return awaited * (CREATING_SECONDS + start + (kind === 'StatefulSet' ? stop : 0)) + stop
}

function outagesOfWriters({ story, end }: Resize): number[] {
  return story.apps.filter(({ volume }) => volume).map(({ name }) => end.downSeconds[name] ?? 0)
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
