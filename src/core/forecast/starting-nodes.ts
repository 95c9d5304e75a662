// A fresh node gets its devices, drivers and labels from agents, and these remove its first taints.

import type { DrainRoles } from '../cluster/drain-roles.ts'
import { attention, type Finding } from '../findings/finding.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { devicesIn } from '../model/resources.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import { sayReasons } from '../text/lists.ts'
import { ListedPods, type PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode, mayFit, roomOn } from '../workloads/room.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import { whyNoNode } from './no-node.ts'

interface Leaving {
  readonly pod: PodRecord
  readonly old: NodeRecord
}

/**
 * Says what a move waits for. A new node is starting while it is younger than `workloads.timeout`, and a pod cannot
 * run there, but could if the node caught up with the pod's old node.
 */
export function whyStarting(
  { sources, targets }: DrainRoles,
  pods: PodLookup,
  { timeoutSeconds }: WorkloadPolicy,
  nowMs: number,
): string[] {
  const fresh = targets.filter(
    ({ createdAtMs = 0, busyWith }) => !busyWith && nowMs - createdAtMs < timeoutSeconds * 1000,
  )
  const leaving = new Map<string, Leaving>()
  for (const old of fresh.length > 0 ? sources : [])
    for (const pod of pods.on(old.name))
      if (!belongsToNode(pod) && !isFinished(pod)) leaving.set(workloadOf(pod) ?? `pod ${podName(pod)}`, { pod, old })
  return fresh.flatMap((node) => {
    for (const [id, one] of leaving) {
      const why = whyNotYet(node, one)
      if (why) return `${node.name} cannot run ${id} yet, because ${why}`
    }
    return []
  })
}

export function startingFindings({ starting = [] }: NodeDrain): Finding[] {
  const waits = 'the move first waits for new nodes that may still be starting'
  const limit = 'If that lasts until they are older than workloads.timeout, noderoll may refuse the move'
  return starting.length > 0
    ? [attention('newNodesStarting', 'move', `${waits}: ${sayReasons(starting, 1)}`, limit)]
    : []
}

function whyNotYet(node: NodeRecord, { pod, old }: Leaving): string | null {
  const fits = (one: NodeRecord): boolean => mayFit(pod, roomOn(one, []))
  const driver = pod.claims.length > 0 ? old.drivers?.find((one) => !node.drivers?.includes(one)) : undefined
  if ((fits(node) && !driver) || !fits(caughtUp(node, old))) return null
  if (node.ready !== 'ready') return 'it is not Ready'
  const cause = whyNoNode(pod, { others: [node], away: [], pods: new ListedPods([]) })
  return `of ${cause?.why ?? `the storage driver ${driver}`}`
}

function caughtUp(node: NodeRecord, old: NodeRecord): NodeRecord {
  return {
    ...node,
    ready: 'ready',
    taints: node.taints.filter((taint) => old.taints.includes(taint) && !taint.startsWith('node.kubernetes.io/')),
    labels: { ...old.labels, ...node.labels },
    allocatable: { ...node.allocatable, ...devicesIn(old.allocatable), ...devicesIn(node.allocatable) },
  }
}
