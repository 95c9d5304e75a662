import type { Machine } from '../../core/model/machine.ts'
import type { CloudStackOptions, Offering, Vm } from './schema.ts'

export type OfferingRules = Pick<CloudStackOptions, 'allowOneWayChange' | 'matchStorageTags'>

type Lookup = { readonly kind: 'found'; readonly offering: Offering } | { readonly kind: 'none'; readonly why: string }

/** Finds an offering by its id, or by a name that no other offering has. */
export function findOffering(offerings: readonly Offering[], wanted: string): Lookup {
  const found = offerings.filter(({ id, name }) => id === wanted || name === wanted)
  const [offering] = found
  if (offering !== undefined && found.length === 1) return { kind: 'found', offering }
  const why =
    offering === undefined
      ? `there is no service offering ${wanted}, or the worker’s CloudStack user may not use it; correct the name`
      : `${found.length} service offerings have the name ${wanted}; write one of their ids: ${found.map(({ id }) => id).join(', ')}`
  return { kind: 'none', why }
}

/** Returns the name of the VM's offering, or its id if the name also means another offering. */
export function offeringNameOf({ serviceofferingid, serviceofferingname }: Vm, offerings: readonly Offering[]): string {
  const isShared = offerings.some(({ id, name }) => name === serviceofferingname && id !== serviceofferingid)
  return (isShared ? serviceofferingid : null) ?? serviceofferingname ?? ''
}

/** Returns why CloudStack refuses to change a VM between these offerings. */
export function whyIncompatible(from: Offering, to: Offering, { matchStorageTags }: OfferingRules): string[] {
  const reasons: string[] = []
  if (!from.diskofferingstrictness !== !to.diskofferingstrictness)
    reasons.push('only one of them has a strict disk offering')
  else if (from.diskofferingstrictness && from.diskofferingid !== to.diskofferingid)
    reasons.push('they have different strict disk offerings')
  if (from.storagetype && to.storagetype && from.storagetype !== to.storagetype)
    reasons.push(`${to.name} uses ${to.storagetype} storage instead of ${from.storagetype} storage`)
  if (!from.encryptroot !== !to.encryptroot) reasons.push('only one of them encrypts the root disk')
  const lacking = tagsOf(from).filter((tag) => !tagsOf(to).includes(tag))
  if (lacking.length > 0 && matchStorageTags !== false)
    reasons.push(`${to.name} lacks the storage tags ${lacking.join(', ')} (machines.matchStorageTags)`)
  return reasons
}

/** Returns why the VM could not get its current offering back after a change to `to`, or null if it could. */
export function whyNoWayBack(
  machine: Machine,
  to: Offering,
  offerings: readonly Offering[],
  rules: OfferingRules,
): string | null {
  const current = findOffering(offerings, machine.offering)
  const why = current.kind === 'found' ? whyNotRestorable(current.offering, to, rules) : 'CloudStack no longer lists it'
  if (why === null) return null
  return `if a VM cannot start with offering ${to.name}, it stays off: noderoll cannot restore offering ${machine.offering}, because ${why}`
}

function whyNotRestorable(old: Offering, to: Offering, rules: OfferingRules): string | null {
  if (old.iscustomized) return 'it does not set CPU and memory'
  if (old.rootdisksize && old.rootdisksize < (to.rootdisksize ?? 0)) return 'its root disk is smaller'
  return whyIncompatible(to, old, rules)[0] ?? null
}

function tagsOf({ storagetags }: Offering): string[] {
  return (storagetags ?? '').split(',').flatMap((tag) => tag.trim() || [])
}
