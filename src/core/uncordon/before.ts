// What a node must be like again after a maintenance.

import { machineOfNode } from '../cluster/drain-roles.ts'
import { beforeOf } from '../marks/before-drain.ts'
import type { BeforeDrain } from '../model/before-drain.ts'
import { isOpenToPods, type NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { isOfCondition } from '../offer/faults.ts'
import { boundedOffer, offerOf, type Running } from '../offer/offer-of-node.ts'
import { bounded } from '../text/lists.ts'
import { isAtLeast, timingOf } from '../workloads/pod-health.ts'
import { byWorkload, isDaemonSet, isFinished, partsOf, workloadOf } from '../workloads/workload.ts'

/** A node that is still cordoned has lost its pods, and may be broken. So it keeps what its first drain has seen. */
export function beforeDrain(node: NodeRecord, running: Running, isMove: boolean): BeforeDrain {
  const pods = running.pods.filter((pod) => !isFinished(pod) && !pod.terminating)
  const fails = (pod: PodRecord): boolean => !isAtLeast('starting', pod, timingOf(running.policy))
  // A person may resize the machine, and a Node alone cannot tell what was meant.
  const { node: _, machine: __, ...offer } = offerOf(node, machineOfNode(node), running)
  const seen = {
    offer: boundedOffer(offer),
    served: bounded(pods.flatMap((pod) => (!fails(pod) && workloadOf(pod)) || []).filter((id) => !isDaemonSet(id))),
    broken: bounded(workloadsOf(pods.filter(fails))),
  }
  return { ...(beforeOf(node) ?? seen), bootId: node.bootId, isMove: isMove || undefined }
}

/** For a node that no drain has seen. Its present state may be the damage, so all its DaemonSets must work. */
export function guessedBefore(node: NodeRecord, pods: readonly PodRecord[]): BeforeDrain {
  const daemonSets = workloadsOf(pods)
    .filter(isDaemonSet)
    .map(partsOf)
    .map(({ namespace, name }) => ({ namespace, name, isOrdinary: true as const }))
  const taints = node.taints.filter((taint) => !isOfCondition(taint))
  return { bootId: node.bootId, offer: boundedOffer({ taints, daemonSets, uid: node.uid }) }
}

export function sayUncompared({ served, offer }: BeforeDrain): string[] {
  if (served !== undefined) return []
  const taints = offer.taints.filter((taint) => !isOpenToPods({ taints: [taint] }))
  return [
    'noderoll does not know which devices, labels and DaemonSets it had, so it could not compare them',
    ...taints.map((taint) => `the taint ${taint} keeps pods away; if that belongs to the maintenance, remove it`),
  ]
}

export function hasRebooted({ bootId }: Pick<BeforeDrain, 'bootId'>, node: Pick<NodeRecord, 'bootId'>): boolean {
  return bootId !== null && node.bootId !== null && node.bootId !== bootId
}

function workloadsOf(pods: readonly PodRecord[]): WorkloadId[] {
  return [...byWorkload(pods).keys()]
}
