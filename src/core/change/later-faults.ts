import { reachedBy } from '../cluster/reach.ts'
import type { Change } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { isMarked } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer, VerifiedOffer } from '../model/offer.ts'
import type { PodRecord } from '../model/pods.ts'
import { type Fault, type FaultKind, faultsOf, isLoss, isOfCondition } from '../offer/faults.ts'
import type { NodeNow } from '../offer/losses.ts'
import { staticPodsOf } from '../offer/offer-of-node.ts'
import { type CrashWatch, crashingStaticPods } from '../offer/static-crashes.ts'
import { whyNotReady } from '../safety/health.ts'
import { isStaying } from '../workloads/changed-nodes.ts'
import { isServing } from '../workloads/pod-health.ts'
import { acceptedLosses } from './acceptance.ts'

/** Static pods cost one request for each node. So noderoll reads only the latest nodes of each distinct offer. */
const MOST_NODES_WITH_PODS = 20
/** Administrators may taint a node in service, and the check of the workloads judges its pods. */
const EXCUSED_IN_SERVICE: readonly FaultKind[] = ['taint', 'critical pod']

/** A changed node that is back in service, and what it must still offer. */
export interface Watched {
  readonly member: Member
  readonly node: NodeRecord
  readonly offer: VerifiedOffer
}

/** Returns what later checks must know about a verified node, or undefined if there is nothing. */
export function verifiedOffer(
  before: Offer,
  { node, machine, pods }: NodeNow,
  startupTaints: readonly string[] = [],
): VerifiedOffer | undefined {
  const resources = Object.entries(before.resources ?? {})
    .map(([name, had]) => [name, Math.min(had, node.allocatable?.[name] ?? 0)] as const)
    .filter(([, amount]) => amount > 0)
  const running = staticPodsOf(pods.filter(isServing), node.name)
  const staticPods = (before.staticPods ?? []).filter((name) => running.includes(name))
  const allowed = [...before.taints, ...node.taints, ...startupTaints.map((key) => `${key}:NoSchedule`)]
  const taints = [...new Set(allowed.filter(isOfCondition))].sort()
  if (resources.length + staticPods.length + taints.length === 0) return undefined
  return {
    offering: machine?.offering,
    resources: Object.fromEntries(resources),
    staticPods,
    ...(taints.length > 0 && { taints }),
  }
}

export function watchedNodes(changes: readonly Change[], members: readonly Member[]): Watched[] {
  return changes.flatMap((change) => {
    const offers = new Map<string, VerifiedOffer>()
    for (const { offer, machines } of change.offers ?? [])
      for (const [index, key] of machines.entries())
        offers.set(key, index >= machines.length - MOST_NODES_WITH_PODS ? offer : { ...offer, staticPods: [] })
    return reachedBy(change, members, 'touched').flatMap((member): Watched[] => {
      const { node, machine } = member
      // Other checks report a node that is down, or that a rollout or a notice is changing.
      if (node === null || whyNotReady(member) || isMarked(node.marks) || node.noticeMark || !isStaying(member))
        return []
      return [{ member, node, offer: offers.get(keyOf(machine.id)) ?? {} }]
    })
  })
}

/** Returns the faults of a node since its verification, except those that a person has accepted. */
export function laterFaults(
  changes: readonly Change[],
  { member: { machine }, node, offer }: Watched,
  pods?: readonly PodRecord[],
): Fault[] {
  const before = { ...offer, taints: offer.taints ?? [] }
  return faultsOf({ node, machine, ...(pods && { pods }) }, { before }, EXCUSED_IN_SERVICE).filter(
    ({ name }) => !acceptedLosses(changes, machine.id).includes(name),
  )
}

/** Like `laterFaults`, for the static pods that may be in a crash loop. `pods` can include those of other nodes. */
export function laterCrashes(
  changes: readonly Change[],
  { member, node, offer }: Watched,
  pods: readonly PodRecord[],
  watch: CrashWatch,
): Fault[] {
  const accepted = acceptedLosses(changes, member.machine.id)
  const names = (offer.staticPods ?? []).filter((name) => !accepted.includes(name))
  const own = pods.filter(({ nodeName }) => nodeName === node.name)
  return crashingStaticPods(names, own, Math.min(...changes.map(({ since }) => Date.parse(since))), watch)
}

/** Returns the later faults that no spec can allow, as sentences. */
export function degradedNodes(changes: readonly Change[], members: readonly Member[]): string[] {
  return watchedNodes(changes, members).flatMap((watched) =>
    laterFaults(changes, watched).flatMap((fault) => (isLoss(fault) ? [] : sayLaterFault(watched.node, fault))),
  )
}

export function sayLaterFault({ name }: Pick<NodeRecord, 'name'>, fault: Fault): string {
  if (fault.kind === 'service' || fault.kind === 'mount') return `on host ${name}, ${fault.why}`
  return isLoss(fault)
    ? `node ${name} has lost ${fault.name} since its verification (${fault.why})`
    : `node ${name} has become unhealthy since its change (${fault.why})`
}
