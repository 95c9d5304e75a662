// Models of the two common autoscalers. They have only the habits that a drain meets.

import { NODES } from '../../../simulation/kubernetes/kinds/node.ts'
import { isFinished } from '../../../simulation/kubernetes/kinds/pod.ts'
import { later, seconds, sleep } from '../virtual/clock.ts'
import type { RunningApp } from './app.ts'
import type { RunningPod } from './kubelets.ts'
import { JOIN_SECONDS, type Machine } from './machine.ts'
import type { World } from './world.ts'

export const PROTECTION = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'
const SCAN_MS = 10_000
/** An assumption: the time in which a cloud starts a VM. */
const VM_SECONDS = 70
const EVICT_MS = 1_000

export interface Autoscaler {
  /** It adds nodes to this pool: `a-51`, `a-52` and so on. */
  readonly grows?: string | undefined
  /** The most nodes that it adds. Default: 12. */
  readonly most?: number | undefined
  /** It deletes each old node that has been empty for so long, as with `--scale-down-unneeded-time`. */
  readonly deletesAfter?: number | undefined
}

/**
 * Source: kubernetes/autoscaler, cluster-autoscaler/FAQ.md: "How does scale-up work?", "How does scale-down work?" and
 * "How can I prevent Cluster Autoscaler from scaling down a particular node?". This model deletes only empty nodes.
 */
export function runClusterAutoscaler(world: World, { grows, most = 12, deletesAfter = Infinity }: Autoscaler): void {
  const unneededSince = new Map<Machine, number>()
  let [added, busyUntil] = [0, 0]

  const scaleUp = (pool: string): void => {
    // A new node is like those that its pool has.
    const taint = [...world.machines.values()].find((one) => one.pool === pool)?.joining?.taint
    const fits = ({ kind, given }: RunningApp): boolean =>
      kind !== 'DaemonSet' &&
      !given.pinnedTo &&
      (given.pool ?? pool) === pool &&
      (taint ?? given.tolerates) === given.tolerates
    const waiting = [...world.apps.values()].filter(fits).flatMap((app) => app.pending.map(() => app))
    const count = Math.min(Math.ceil(waiting.length / world.room), most - added)
    if (count <= 0 || seconds() < busyUntil) return
    busyUntil = seconds() + VM_SECONDS + JOIN_SECONDS + SCAN_MS / 1000
    for (const { metadata } of new Set(waiting.flatMap(({ pending }) => pending))) {
      const { name, namespace, uid } = metadata
      const event = {
        involvedObject: { kind: 'Pod', name, namespace, uid },
        type: 'Normal',
        reason: 'TriggeredScaleUp',
      }
      const path = `/api/v1/namespaces/${namespace}/events/${uid}.up`
      void world.api.call('PUT', path, { ...event, metadata: { name: `${uid}.up` } })
    }
    const zone = waiting.find(({ given }) => given.zone !== undefined)?.given.zone
    const names = Array.from({ length: count }, () => `a-${50 + ++added}`)
    later(() => {
      for (const name of names) world.join(name, { pool, zone, taint })
    }, VM_SECONDS * 1000)
  }

  const scaleDown = (): void => {
    for (const machine of [...world.machines.values()].filter(({ joining }) => !joining)) {
      const { annotations } = world.store.find(NODES, '', machine.name)?.metadata ?? {}
      const isNeeded = annotations?.[PROTECTION] === 'true' || applicationsOn(world, machine).length > 0
      if (isNeeded || !unneededSince.has(machine)) unneededSince.set(machine, seconds())
      if (seconds() - (unneededSince.get(machine) ?? 0) >= deletesAfter) machine.delete()
    }
  }

  const scan = (): void => {
    if (grows !== undefined) scaleUp(grows)
    if (deletesAfter < Infinity) scaleDown()
  }
  later(scan, SCAN_MS, SCAN_MS)
}

/**
 * Source: https://karpenter.sh/docs/concepts/disruption/, "Control Flow". Karpenter taints the node, waits for its
 * replacement, evicts all pods at once, and deletes the node. Version 1.14 goes on despite a later `do-not-disrupt`.
 */
export async function replaceNode(world: World, machine: Machine, waitSeconds: number): Promise<void> {
  const { api, store } = world
  const { taints = [] } = store.find(NODES, '', machine.name)?.spec ?? {}
  const spec = { taints: [...taints, { key: 'karpenter.sh/disrupted', effect: 'NoSchedule' }] }
  await api.call('PATCH', `/api/v1/nodes/${machine.name}`, { spec })
  await sleep(waitSeconds * 1000)
  while (applicationsOn(world, machine).length > 0) {
    await evictAll(world, machine)
    await sleep(EVICT_MS)
  }
  machine.delete()
}

export async function evictAll(world: World, machine: Machine): Promise<void> {
  for (const { name } of applicationsOn(world, machine).filter(({ isTerminating }) => !isTerminating)) {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } }
    await world.api.call('POST', `/api/v1/namespaces/default/pods/${name}/eviction`, eviction)
  }
}

export function applicationsOn({ kubelets }: World, machine: Machine): RunningPod[] {
  const counts = ({ app, lone, object }: RunningPod): boolean =>
    lone ? !isFinished(object) : app !== undefined && app.kind !== 'DaemonSet'
  return kubelets.on(machine).filter(counts)
}
