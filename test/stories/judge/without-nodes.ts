// The control of a drain: what fails once its nodes are deleted?

import type { DrainStory } from '../drain/story.ts'
import { sleep } from '../virtual/clock.ts'
import type { RunningApp } from '../world/app.ts'
import { applicationsOn, evictAll } from '../world/autoscalers.ts'
import type { Machine } from '../world/machine.ts'
import type { World } from '../world/world.ts'

/** As in `kubectl drain`, for up to 15 minutes. */
const EVICTIONS = { rounds: 180, pauseMs: 5_000 }
/** Enough for an autoscaler, and for Kubernetes to replace the pods of a deleted node. */
const SETTLE_MS = 300_000
const OF_WHOLE_NODES = ['stuck', 'no network', 'no pulls', 'no resolver', 'small packets'] as const

export interface Loss {
  readonly what: string
  /** False if nothing in the cluster has shown it before the deletion. */
  readonly hasShown: boolean
}

/** Drains the nodes with plain evictions, and deletes them. Returns what fails because of that, or of the new nodes. */
export async function lossesWithout(
  world: World,
  nodes: readonly Machine[],
  story: DrainStory,
  isMove: boolean,
): Promise<Loss[]> {
  const { faults, apps, machines } = world
  const { hasChangeShown } = faults
  const hasShown = (app: RunningApp): boolean => app.pods.some(({ failedAt }) => failedAt.change !== undefined)
  const showing = [...apps.values()].filter(hasShown)
  const isFull = (one: Machine): boolean => one.isChanged && one.hasFullDisk && applicationsOn(world, one).length > 0
  const isBroken = (one: Machine): boolean => isFull(one) || OF_WHOLE_NODES.some((fault) => faults.hits(one, fault))
  const broken = [...machines.values()].filter(isBroken)

  world.isCalm = true
  world.trace('* the judge drains and deletes the nodes')
  for (const node of nodes) await node.setCordon(true)
  const holding = (): Machine[] => nodes.filter((node) => applicationsOn(world, node).length > 0)
  for (let round = 0; round < EVICTIONS.rounds && holding().length > 0; round++) {
    for (const node of holding()) await evictAll(world, node)
    await sleep(EVICTIONS.pauseMs)
  }
  const blocked = holding()
  const isSpread = ({ given }: RunningApp): boolean => given.spread !== undefined
  if ([...apps.values()].some(isSpread)) await sleep(SETTLE_MS)
  const heldBySpread = [...apps.values()].filter((app) => isSpread(app) && app.pending.length > 0)
  for (const node of nodes) node.delete()
  await sleep(SETTLE_MS)

  const pools = [...machines.values()].map(({ pool }) => pool)
  const homeless = [...story.apps, ...(story.cronJobs ?? [])].filter(({ pool }) => pool && !pools.includes(pool))
  const waiting = [...apps.values()].filter(({ kind, pending }) => kind !== 'DaemonSet' && pending.length > 0)
  const isHurt = ({ pods }: RunningApp): boolean => pods.some((pod) => faults.lastingOf(pod)?.by === 'change')
  const lacksImage = ({ pods }: RunningApp): boolean => pods.some((pod) => pod.lacksImage)
  const shown = (what: string): Loss => ({ what, hasShown: true })
  return [
    ...broken.map(({ name }) => shown(`the new node ${name} is broken`)),
    ...(isMove && pools.includes('old') ? [shown('the old pool has grown again')] : []),
    ...(story.cronJobs ?? [])
      .filter(({ name }) => [...machines.values()].every((one) => faults.breaksJob(name, one)))
      .map(({ name }) => ({ what: `the job ${name} fails on the new nodes`, hasShown: hasChangeShown })),
    ...blocked.map(({ name }) => shown(`no eviction empties ${name}`)),
    ...[...homeless, ...heldBySpread, ...waiting].map(({ name }) => shown(`${name} has no node`)),
    ...[...apps.values()].filter(lacksImage).map(({ name }) => shown(`${name} has no image`)),
    ...[...apps.values()].filter(isHurt).map((app) => ({
      what: `${app.name} fails on the new nodes`,
      hasShown: showing.includes(app) || hasChangeShown,
    })),
  ]
}
