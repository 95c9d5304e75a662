import type { InstanceVm } from './instances.ts'
import type { ArmScaleSet } from './scale-set-state.ts'

/** Returns the zone of a new instance: the zone with the fewest instances. */
export function zoneForNew(zones: readonly string[], instances: readonly InstanceVm[]): string | null {
  const count = (zone: string) => instances.filter((vm) => vm.zone === zone).length
  return [...zones].sort((one, other) => count(one) - count(other))[0] ?? null
}

/**
 * Like `zoneForNew`, but breaks a tie against a replacement. Microsoft's "Zone balancing in Virtual Machine Scale Sets"
 * promises only an under-provisioned zone. So this avoids the zones whose instances will go, then the zone that has
 * just lost one, and then the zones with which a rollout begins and ends.
 */
export function unkindZoneForNew(set: ArmScaleSet, instances: readonly InstanceVm[]): string | null {
  const inZone = (zone: string): InstanceVm[] => instances.filter((vm) => vm.zone === zone)
  const ranks: ((zone: string) => number)[] = [
    (zone) => inZone(zone).length,
    (zone) => inZone(zone).filter(({ instance }) => instance.modelVersion !== set.modelVersion).length,
    (zone) => Number(zone === set.zoneOfLastDeletion),
  ]
  let tied = set.zones
  for (const rank of ranks) {
    const lowest = Math.min(...tied.map(rank))
    tied = tied.filter((zone) => rank(zone) === lowest)
  }
  return tied[Math.floor((tied.length - 1) / 2)] ?? null
}

/**
 * Chooses the instances that Azure deletes when the capacity becomes smaller. Azure takes each instance from the zone
 * with the most instances, highest id first. Protected instances stay.
 */
export function chosenForScaleIn(members: readonly InstanceVm[], count: number): InstanceVm[] {
  const staying = [...members]
  const chosen: InstanceVm[] = []
  const inZoneOf = ({ zone }: InstanceVm) => staying.filter((vm) => vm.zone === zone).length
  while (chosen.length < count) {
    const [next] = staying
      .filter(({ instance }) => instance.protection?.protectFromScaleIn !== true)
      .sort((one, other) => inZoneOf(other) - inZoneOf(one) || other.instance.id - one.instance.id)
    if (next === undefined) break
    staying.splice(staying.indexOf(next), 1)
    chosen.push(next)
  }
  return chosen
}

/**
 * Returns the positions of the extra instances among all new instances. For example, if 4 instances are needed, Azure
 * creates the instances 0 to 5. The instances 0 and 2 are the extra ones.
 */
export function extraPositions(count: number): Set<number> {
  return new Set(Array.from({ length: Math.ceil(count / 2) }, (_, at) => at * 2))
}
