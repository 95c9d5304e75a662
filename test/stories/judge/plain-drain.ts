import { NODES, PODS } from '../../support/operators/operator.ts'
import { sleep } from '../virtual/clock.ts'
import type { RunningPod } from '../world/kubelets.ts'
import type { World } from '../world/world.ts'
import { aQuarterOf, censusOf } from './census.ts'
import { isMemberTooMany } from './stores.ts'
import { Witness } from './witness.ts'

/** As in `kubectl drain`. */
const RETRY_MS = 5_000
/** The default of `drain.timeout`. */
const LIMIT_MS = 900_000
const SETTLE_MS = 300_000

/** The control for a blocked drain. True if plain evictions empty the node, and harm nothing. */
export async function doesPlainDrainWork(world: World, node: string): Promise<boolean> {
  const { api, kubelets } = world
  const left = (): RunningPod[] => kubelets.on(world.machine(node)).filter(({ app }) => app?.kind !== 'DaemonSet')
  if (left().some((pod) => pod.app && pod.isServing && isMemberTooMany(pod, pod.app, world))) return false
  const before = censusOf(world)
  const witness = new Witness(world)
  const least = before.map(({ app, wanted }) => [app.name, Math.min(app.ready, wanted - aQuarterOf(wanted))] as const)
  world.trace(`* a plain drain of ${node}`)
  await api.call('PATCH', `${NODES}/${node}`, { spec: { unschedulable: true } })
  for (let ms = 0; ms < LIMIT_MS && left().length > 0; ms += RETRY_MS) {
    for (const { name } of left().filter(({ isTerminating }) => !isTerminating))
      await api.call('POST', `${PODS}/${name}/eviction`, {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name },
      })
    await sleep(RETRY_MS)
  }
  const isEmpty = left().length === 0
  await api.call('PATCH', `${NODES}/${node}`, { spec: { unschedulable: false } })
  await sleep(SETTLE_MS)
  witness.close()
  const keptLimits = least.every(([name, pods]) => (witness.fewest[name] ?? 0) >= pods)
  return isEmpty && keptLimits && censusOf(world, before).every(({ lost }) => lost <= 0)
}
