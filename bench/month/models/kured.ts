// A model of `rebootAsRequired` in cmd/kured/main.go of kubereboot/kured, commit 51220cc.

import { sleep } from '../../../test/stories/virtual/clock.ts'
import type { World } from '../../../test/stories/world/world.ts'
import { chanceOf } from '../../workload-mix.ts'
import type { ClusterNode } from '../cluster.ts'
import type { End } from '../end.ts'
import { changeMachine, type DrainTimes, drain, setCordon } from './node-steps.ts'

export interface Kured {
  readonly kind: 'kured'
  readonly concurrency: number
  readonly periodSeconds: number
}

/** kured has no time limit and no pause. The limit ends the round, and the pause stands for its client's rate limit. */
const DRAIN: DrainTimes = { limitSeconds: 1_800, retrySeconds: 1 }
/** After a boot, kured sleeps for 0.5 to 1.5 times this long before it uncordons the node and releases the lock. */
const STARTUP_TICK_MS = 60_000

export function rollAsKured(world: World, nodes: readonly ClusterNode[], kured: Kured): Promise<End> {
  const periodMs = kured.periodSeconds * 1000
  let lockHolders = 0
  let hasEnded = false
  const runDaemon = async (node: ClusterNode, endRound: (end: End) => void): Promise<void> => {
    // The daemons already run. Of their random first delay, only the phase of their ticks is left.
    await sleep(chanceOf(node.name, 'tick') * periodMs)
    while (lockHolders >= kured.concurrency) await sleep(periodMs)
    if (hasEnded) return
    lockHolders++
    await setCordon(world, [node], true)
    if (!(await drain(world, node, DRAIN))) hasEnded = true
    if (hasEnded) return endRound({ kind: 'waiting', why: `a drain was blocked for ${DRAIN.limitSeconds} s` })
    await changeMachine(world, node)
    await sleep((0.5 + chanceOf(node.name, 'startup')) * STARTUP_TICK_MS)
    await setCordon(world, [node], false)
    lockHolders--
  }
  return new Promise((resolve, reject) => {
    Promise.all(nodes.map((node) => runDaemon(node, resolve))).then(() => resolve({ kind: 'done' }), reject)
  })
}
