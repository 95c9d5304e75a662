import type { MachineKey } from '../model/machine-key.ts'
import type { SharedOffer, VerifiedOffer } from '../model/offer.ts'

/** The characters for the distinct offers of one change, so that the ConfigMap stays small. */
const LONGEST_OFFERS = 20_000

export function withoutMachine(offers: readonly SharedOffer[], key: MachineKey): SharedOffer[] {
  return offers
    .map(({ offer, machines }) => ({ offer, machines: machines.filter((one) => one !== key) }))
    .filter(({ machines }) => machines.length > 0)
}

/** Replaces the offer of a machine. Leaves out a new offer for which there is no room. */
export function withOffer(offers: readonly SharedOffer[], key: MachineKey, offer: VerifiedOffer): SharedOffer[] {
  const others = withoutMachine(offers, key)
  const text = textOf(offer)
  const same = others.find((one) => textOf(one.offer) === text)
  if (same !== undefined) return others.map((one) => (one === same ? { offer, machines: [...one.machines, key] } : one))
  const length = others.reduce((sum, one) => sum + textOf(one.offer).length, text.length)
  return length > LONGEST_OFFERS ? others : [...others, { offer, machines: [key] }]
}

function textOf({ offering, resources = {}, staticPods = [], taints = [], host }: VerifiedOffer): string {
  return JSON.stringify([offering, Object.entries(resources).sort(), staticPods.toSorted(), taints, host])
}
