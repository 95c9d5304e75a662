import { type Baseline, NO_BASELINE } from '../choice/batch.js'
import { isBeingDeleted, type Machine } from '../model/machine.js'
import type { NodeRecord } from '../model/node.js'
import { CRITICAL_CLASSES, type PodRecord, podName } from '../pods.js'

type DaemonSetName = Pick<PodRecord, 'namespace' | 'name'>

/** What all old nodes of a group have. A new node may have these taints, and must run these critical DaemonSets. */
export interface Peers {
  readonly taints: readonly string[]
  readonly daemonSets: readonly DaemonSetName[]
}

/** The place of an old node in the queue for the new nodes of its group. */
export interface SpareTurn {
  /** Ids of the machines that cannot be its replacement. */
  readonly taken: readonly string[]
  /** How many old nodes get theirs first. */
  readonly ahead: number
}

/** `pods` has one list for each of some of the nodes. */
export function peersOf(nodes: readonly NodeRecord[], pods: readonly (readonly PodRecord[])[]): Peers {
  const taints = (nodes[0]?.taints ?? []).filter((taint) => nodes.every((node) => node.taints.includes(taint)))
  const isOnAll = (one: DaemonSetName): boolean => pods.every((list) => missingDaemonSets([one], list).length === 0)
  return { taints, daemonSets: criticalDaemonSets(pods[0] ?? []).filter(isOnAll) }
}

export function missingDaemonSets(wanted: readonly DaemonSetName[], pods: readonly PodRecord[]): DaemonSetName[] {
  const running = criticalDaemonSets(pods).map(podName)
  return wanted.filter((one) => !running.includes(podName(one)))
}

function criticalDaemonSets(pods: readonly PodRecord[]): DaemonSetName[] {
  return pods.flatMap(({ namespace, controller, priorityClass, phase }) =>
    controller?.kind === 'DaemonSet' && CRITICAL_CLASSES.includes(priorityClass) && phase !== 'Failed'
      ? [{ namespace, name: controller.name }]
      : [],
  )
}

/** A new node has no state from before the change. The taints of its peers take that place. */
export function baselineOfNewNode(uid: string, { taints }: Peers): Baseline {
  const unknown = { cpu: null, memoryMiB: null }
  return { ...NO_BASELINE, uid, before: { taints, node: unknown, machine: unknown } }
}

/** Returns why a new node cannot take over pods, although it may be healthy. */
export function whyNoNewPods(machine: Machine | null, node: NodeRecord | null): string[] {
  if (machine !== null && isBeingDeleted(machine)) return ['the provider is deleting its machine']
  return node?.unschedulable ? ['the new node is cordoned; find out which client cordons new nodes'] : []
}
