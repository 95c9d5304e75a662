// The steps that all models share. Their requests take no time.

import { PODS } from '../../../simulation/kubernetes/kinds/pod.ts'
import { seconds, sleep } from '../../../test/stories/virtual/clock.ts'
import type { World } from '../../../test/stories/world/world.ts'
import { NODES, PODS as PODS_PATH } from '../../../test/support/operators/operator.ts'
import type { ClusterNode } from '../cluster.ts'

export interface DrainTimes {
  readonly limitSeconds: number
  /** The pause after a PDB has refused an eviction. */
  readonly retrySeconds: number
}

export const KUBECTL_RETRY_SECONDS = 5
const POLL_MS = 250
const REFUSED_BY_BUDGET = 429

export async function setCordon(world: World, nodes: readonly ClusterNode[], unschedulable: boolean): Promise<void> {
  for (const { name } of nodes) await world.api.call('PATCH', `${NODES}/${name}`, { spec: { unschedulable } })
}

/**
 * Evicts all pods at once, as `evictPods` in kubectl's pkg/drain/drain.go, but only waits for those in `spared`.
 * Returns true if all left in time.
 */
export async function drain(
  world: World,
  node: ClusterNode,
  times: DrainTimes,
  spared: readonly string[] = [],
): Promise<boolean> {
  const deadline = seconds() + times.limitSeconds
  const pods = world.kubelets.on(world.machine(node.name))
  const isEmpty = (): boolean => pods.every(({ name }) => world.store.find(PODS, 'default', name) === undefined)
  while (seconds() < deadline) {
    for (const { name, isTerminating } of pods)
      if (!isTerminating && !spared.includes(name)) await tryToEvict(world, name)
    if (await holdsWithin(times.retrySeconds, isEmpty)) return true
  }
  return false
}

export async function changeMachine(world: World, { name }: ClusterNode): Promise<void> {
  const machine = world.machine(name)
  await machine.stop()
  machine.offering = 'large'
  await machine.start()
  await holdsWithin(Infinity, () => machine.isUp)
}

export async function holdsWithin(limitSeconds: number, holds: () => boolean): Promise<boolean> {
  for (let leftMs = limitSeconds * 1000; leftMs > 0 && !holds(); leftMs -= POLL_MS) await sleep(POLL_MS)
  return holds()
}

async function tryToEvict({ api }: World, name: string): Promise<void> {
  const { status, body } = await api.call('POST', `${PODS_PATH}/${name}/eviction`, { metadata: { name } })
  if (status >= 300 && status !== REFUSED_BY_BUDGET) throw new Error(`could not evict ${name}: ${body.message}`)
}
