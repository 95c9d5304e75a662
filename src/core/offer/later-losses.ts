import { acceptedLosses } from '../change/acceptance.js'
import type { Change } from '../change/change.js'
import { keyOf } from '../change/machine-key.js'
import { isMarked } from '../model/marks.js'
import type { Member } from '../model/member.js'
import type { NodeRecord } from '../model/node.js'
import type { Offer } from '../model/offer.js'
import type { PodRecord } from '../pods.js'
import { isStaying } from '../workloads/changed-nodes.js'
import { isServing } from '../workloads/workload.js'
import { type Loss, lossesOf, type NodeNow } from './losses.js'
import { staticPodsOf } from './offer-of-node.js'
import type { VerifiedOffer } from './verified-offers.js'

/** Static pods cost one request for each node. So noderoll reads only the latest nodes of each distinct offer. */
const MOST_NODES_WITH_PODS = 20

/** A node that is back in service, and what it must still offer. */
export interface Watched {
  readonly member: Member
  readonly node: NodeRecord
  readonly offer: VerifiedOffer
}

/** Returns the resources and static pods of `before` that the node has now, or undefined if it has none. */
export function verifiedOffer(before: Offer, { node, machine, pods }: NodeNow): VerifiedOffer | undefined {
  const resources = Object.entries(before.resources ?? {})
    .map(([name, had]) => [name, Math.min(had, node.resources?.[name] ?? 0)] as const)
    .filter(([, amount]) => amount > 0)
  const running = staticPodsOf(pods.filter(isServing), node.name)
  const staticPods = (before.staticPods ?? []).filter((name) => running.includes(name))
  if (resources.length + staticPods.length === 0) return undefined
  return { offering: machine?.offering, resources: Object.fromEntries(resources), staticPods }
}

export function watchedNodes(changes: readonly Change[], members: readonly Member[]): Watched[] {
  const shared = changes.flatMap(({ offers = [] }) => offers)
  if (shared.length === 0) return []
  const byKey = new Map(members.map((member) => [keyOf(member.machine.id), member]))
  return shared.flatMap(({ offer, machines }) =>
    machines
      .flatMap((key) => byKey.get(key) ?? [])
      .flatMap((member, index, all): Watched[] => {
        const { node } = member
        // Other checks report a node that is not Ready, or that a rollout or a notice is changing.
        if (node?.ready !== 'ready' || isMarked(node.marks) || node.noticeMark || !isStaying(member)) return []
        const isLatest = index >= all.length - MOST_NODES_WITH_PODS
        return [{ member, node, offer: isLatest ? offer : { ...offer, staticPods: [] } }]
      }),
  )
}

/** Returns what a node has lost since its verification, except the losses that a person has accepted. */
export function laterLosses(
  changes: readonly Change[],
  { member: { machine }, node, offer }: Watched,
  pods: readonly PodRecord[],
): Loss[] {
  return lossesOf({ taints: [], ...offer }, { node, machine, pods }).filter(
    ({ name }) => !acceptedLosses(changes, machine.id).includes(name),
  )
}
