import type { Change } from '../model/change.ts'
import { isBeingDeleted } from '../model/machine.ts'
import type { Member } from '../model/member.ts'
import { counted } from '../text/lists.ts'

/** Counts the nodes in each zone, for the groups with several zones whose machines noderoll replaces. */
export function nodesByZone(members: readonly Member[]): NonNullable<Change['zoneNodes']> {
  const groups: Record<string, Record<string, number>> = {}
  for (const member of members) {
    const { group } = member.machine
    if (group?.zones === undefined || group.updatesBy !== 'replace') continue
    const counts = groups[group.id] ?? Object.fromEntries(group.zones.map((zone) => [zone, 0]))
    if (runsNode(member) && group.zone !== undefined) counts[group.zone] = (counts[group.zone] ?? 0) + 1
    groups[group.id] = counts
  }
  return groups
}

/** Names each zone that has fewer nodes than before the change (VMSS-15). */
export function zoneLosses({ pool, groups, zoneNodes }: Change, members: readonly Member[]): string[] {
  const now = nodesByZone(members.filter((member) => member.pool === pool))
  return groups.flatMap((group) =>
    Object.entries(now[group] ?? {}).flatMap(([zone, nodes]) => {
      const before = zoneNodes?.[group]?.[zone]
      // If the change has no counts, only an empty zone stands out.
      const hasLost = before === undefined ? nodes === 0 : nodes < before
      if (!hasLost) return []
      const had = before === undefined ? '' : `, and had ${before} before the change`
      const fix = adviceFor(members.filter(({ machine }) => machine.group?.id === group && machine.group.zone === zone))
      return `zone ${zone} of scale set ${group} has ${counted(nodes, 'node')}${had}. ${fix}`
    }),
  )
}

function runsNode({ machine, node }: Member): boolean {
  return node !== null && machine.power !== 'stopped' && !isBeingDeleted(machine)
}

/** An instance without a node still fills its zone, so a higher capacity would not help. */
function adviceFor(ofZone: readonly Member[]): string {
  const idle = ofZone.find((member) => !runsNode(member) && !isBeingDeleted(member.machine))
  return idle === undefined
    ? 'If its pods need more, raise the capacity: Azure adds instances to the zone with the fewest'
    : `Its instance ${idle.machine.name} runs no node: fix the cause, and start the rollout again`
}
