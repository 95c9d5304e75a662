// A node can get a second turn, with corrected settings or after its progress has expired. If its present state were
// the measure, the damage from its first turn would count as old, and the change would reach further nodes.

import type { Batch } from '../model/batch.ts'
import type { Change } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import type { Member } from '../model/member.ts'
import type { HostOffer, Offer, VerifiedOffer } from '../model/offer.ts'
import { isOfCondition } from '../offer/faults.ts'
import { hostOfferWith } from '../offer/host-offer.ts'
import { acceptedLosses } from './acceptance.ts'
import { laterFaults, type Watched, watchedNodes } from './later-faults.ts'

/** An undo owes nothing, because it must get past the damage. */
export function withOwedOffers(batch: Batch, changes: readonly Change[], members: readonly Member[]): Batch {
  const failed = changes.filter(({ failure, isUndone }) => failure !== null && !isUndone)
  const watched = watchedNodes(failed, members)
  const nodes = batch.nodes.map((node) => {
    const found = watched.find(({ member }) => member.machine.id === node.machineId)
    return found === undefined ? node : { ...node, owes: owedBy(found, failed) }
  })
  return { ...batch, nodes }
}

function owedBy(watched: Watched, changes: readonly Change[]): VerifiedOffer {
  const { member, node, offer } = watched
  const isOwed = (name: string): boolean => !acceptedLosses(changes, member.machine.id).includes(name)
  const isNew = (taint: string): boolean =>
    laterFaults(changes, watched).some(({ kind, name }) => kind === 'condition' && taint.startsWith(`${name}:`))
  return {
    resources: Object.fromEntries(Object.entries(offer.resources ?? {}).filter(([name]) => isOwed(name))),
    staticPods: (offer.staticPods ?? []).filter(isOwed),
    taints: node.taints.filter((taint) => isOfCondition(taint) && !isNew(taint)),
  }
}

export function withWhatItOwes(now: Offer, owes: VerifiedOffer | undefined): Offer {
  if (owes === undefined) return now
  return {
    ...now,
    taints: now.taints.filter((taint) => !isOfCondition(taint) || owes.taints?.includes(taint)),
    resources: { ...now.resources, ...owes.resources },
    staticPods: [...new Set([...(now.staticPods ?? []), ...(owes.staticPods ?? [])])],
  }
}

/** Returns what a host without a Node had before its first turn, except the losses that a person has accepted. */
export function owedByHost(changes: readonly Change[], machineId: string): HostOffer | undefined {
  const stored = changes.flatMap(({ offers = [] }) => offers)
  const host = stored.find(({ offer, machines }) => offer.host && machines.includes(keyOf(machineId)))?.offer.host
  return host && hostOfferWith(host, (name) => !acceptedLosses(changes, machineId).includes(name))
}
