import type { AttachmentRecord, VolumeRecord } from '../../drain/volumes.ts'
import { type Member, nameOf } from '../../model/member.ts'
import type { Problem } from '../../model/problem.ts'
import { sayNames } from '../../text/lists.ts'
import { rulesOf } from '../rules.ts'

const ZONE = 'topology.kubernetes.io/zone'

/** Returns the machines whose replacement can be in another zone: their group has machines in several zones. */
export function mayChangeZone(members: readonly Member[]): Member[] {
  const replaced = members.filter(({ machine, need }) => rulesOf(need).act === 'delete' && machine.group !== undefined)
  return [...new Set(replaced.map(({ machine }) => machine.group?.id))].flatMap((group) => {
    const same = replaced.filter(({ machine }) => machine.group?.id === group)
    return zonesOf(same).length > 1 ? same : []
  })
}

/** Refuses groups, such as scale sets, whose pods use volumes that work only in some zones of the group (VMSS-12). */
export function zonalProblems(
  members: readonly Member[],
  attachments: readonly AttachmentRecord[],
  volumes: readonly VolumeRecord[],
): Problem[] {
  return [...new Set(members.map(({ machine }) => machine.group?.id))].flatMap((group) => {
    const nodes = members.filter(({ machine }) => machine.group?.id === group)
    const nodeNames = new Set(nodes.map(nameOf))
    const attached = new Set(attachments.filter((one) => nodeNames.has(one.nodeName)).map(({ volume }) => volume))
    const zones = zonesOf(nodes)
    const worksInAll = (volume: VolumeRecord) =>
      volume.zones.length === 0 || zones.every((zone) => volume.zones.includes(zone))
    const bound = volumes.filter((volume) => attached.has(volume.name) && !worksInAll(volume))
    if (bound.length === 0) return []
    const names = sayNames(bound.map(({ name, zones }) => `${name} (${zones.join(', ')})`))
    const what = `has machines in the zones ${zones.join(', ')}, but its pods use volumes that do not work in all these zones: ${names}. A new machine may be in a zone where the pods cannot use their volumes`
    const fix = 'use one scale set and one pool for each zone, or change the machines in place (machines.inPlace)'
    return [{ where: `pools.${nodes[0]?.pool}`, what, fix }]
  })
}

function zonesOf(members: readonly Member[]): string[] {
  return [...new Set(members.flatMap(({ node }) => node?.labels[ZONE] ?? []))].sort()
}
