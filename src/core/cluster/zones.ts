import type { Member } from '../model/member.ts'
import type { RolloutSpec } from '../model/spec.ts'
import type { Fleet } from '../pools/budget.ts'

/** Returns the zone of the machine's node. All nodes without a zone count as the zone `''`. */
export function zoneOf({ node }: Pick<Member, 'node'>): string {
  return node?.labels['topology.kubernetes.io/zone'] ?? ''
}

/**
 * Returns the candidates that may begin now, if only one zone may be disturbed. `candidates` are the remaining nodes of
 * one pool, in the order of the rollout.
 */
export function inCurrentZone(
  candidates: readonly Member[],
  { members, running = [], zones }: Pick<Fleet, 'members' | 'running'> & Pick<RolloutSpec, 'zones'>,
): readonly Member[] {
  const [first] = candidates
  if (first === undefined || zones === 'together') return candidates
  const zone = zoneOf(first)
  const isOtherBusy = running.some((one) => {
    const member = members.find(({ machine }) => machine.id === one.machineId)
    return (one.zone ?? (member?.node ? zoneOf(member) : zone)) !== zone
  })
  const end = isOtherBusy ? 0 : candidates.findIndex((member) => zoneOf(member) !== zone)
  // A node that is not Ready serves no requests, so its change does not disturb its zone.
  return candidates.filter(({ node }, index) => end < 0 || index < end || (node !== null && node.ready !== 'ready'))
}
