import { isBeingDeleted, type Machine } from '../model/machine.ts'
import { isOutOfDate, type Member, nameOf } from '../model/member.ts'
import type { Fleet } from '../pools/budget.ts'

export interface Zone {
  /** `''` stands for the machines from the time before the group had zones. */
  readonly name: string
  readonly machines: number
  /** How many of these machines the rollout replaces. */
  readonly due: number
}

/** Where the machines of a group with several zones are. */
export interface Spread {
  readonly group: string
  /** How many machines the group has after the rollout. */
  readonly wanted: number
  readonly zones: readonly Zone[]
}

type Groups = Pick<Fleet, 'members' | 'groups'>

/**
 * True if the zone has a machine whenever the group has its wanted size (VMSS-15).
 *
 * The provider adds each machine to any of the zones with the fewest machines. So it fills another zone beyond
 * `surge + 1` only when this zone has more machines than the spares can replace. Until then, this zone is safe if the
 * others cannot hold the whole group. No step within this surge makes the answer false, so it also holds for a retry.
 */
function keepsZone({ zones, wanted }: Spread, { name }: Zone, surge: number): boolean {
  const mostIn = (zone: Zone): number => (zone.name === '' ? zone.machines : Math.max(zone.machines, surge + 1))
  const others = zones.filter((zone) => zone.name !== name)
  return others.reduce((sum, zone) => sum + mostIn(zone), 0) < wanted
}

/** Returns the zones that lose all their machines, and may get no new one in time. */
export function zonesAtRisk(spread: Spread, surge: number): Zone[] {
  return usedZones(spread).filter((zone) => zone.due === zone.machines && !keepsZone(spread, zone, surge))
}

/** Returns the zones that can end empty even without spares, because another zone is already empty. */
export function zonesBeyondLimits(spread: Spread): Zone[] {
  const staying = spread.zones.map(({ name, machines, due }) => ({ name, machines: machines - due, due: 0 }))
  return zonesAtRisk(spread, 0).filter((zone) => !keepsZone({ ...spread, zones: staying }, zone, 0))
}

/** Returns the largest surge up to `most` that puts no zone at risk, or else 0. */
export function safeSurge(spreads: readonly Spread[], most: number): number {
  // A further spare only saves time. So it must also keep the zones that an undo or the next rollout will replace.
  const isSafe = (spread: Spread, surge: number): boolean =>
    surge === 1
      ? zonesAtRisk(spread, surge).length === 0
      : usedZones(spread).every((zone) => keepsZone(spread, zone, surge))
  let surge = 0
  while (surge < most && spreads.every((spread) => isSafe(spread, surge + 1))) surge++
  return surge
}

/** Returns the nodes that go last, so that the replacements of the others first fill the empty zones. */
export function yieldingToEmptyZones(fleet: Groups): string[] {
  return spreadsOf(fleet).flatMap((spread) => {
    const zones = zonesAtRisk(spread, 0)
    const isAtRisk = ({ machine: { group } }: Member): boolean =>
      group?.id === spread.group && zones.some(({ name }) => name === group.zone)
    return fleet.members.filter(isAtRisk).map(nameOf)
  })
}

export function emptyZones({ zones }: Spread): Zone[] {
  return zones.filter(({ name, machines }) => name !== '' && machines === 0)
}

function usedZones({ zones }: Spread): Zone[] {
  return zones.filter(({ name, machines }) => name !== '' && machines > 0)
}

/** Returns the groups with several zones in which the rollout replaces machines, optionally only those of one pool. */
export function spreadsOf({ members, groups }: Groups, pool?: string): Spread[] {
  const due = members.filter((member) => isDue(member) && (pool === undefined || member.pool === pool))
  const machinesOf = (some: readonly Member[]): Machine[] => some.map(({ machine }) => machine)
  return spreadsOfMachines(machinesOf(members), machinesOf(due), groups)
}

export function spreadsOfMachines(
  all: readonly Machine[],
  due: readonly Machine[],
  records?: Fleet['groups'],
): Spread[] {
  const spanning = new Map(due.flatMap(({ group }) => (group?.zones ? [[group.id, group.zones] as const] : [])))
  return [...spanning].map(([group, names]) => {
    const count = (machines: readonly Machine[], zone: string): number =>
      machines.filter((one) => one.group?.id === group && (one.group.zone ?? '') === zone && !isBeingDeleted(one))
        .length
    const zones = [...names, ''].map((name) => ({ name, machines: count(all, name), due: count(due, name) }))
    return { group, zones, wanted: records?.[group]?.wanted ?? zones.reduce((sum, { machines }) => sum + machines, 0) }
  })
}

function isDue(member: Member): boolean {
  const isSelected = member.whySkipped === undefined && (member.isDeferred === true || !member.isUnselected)
  return isSelected && member.type === 'worker' && member.need.strategy === 'replace' && isOutOfDate(member)
}
