import { acceptsApiDowntime, cannotLoseANode, expectedVoters } from '../cluster/quorum.ts'
import type { MachineType } from '../model/machine.ts'
import type { ClusterNodes, Member, PooledMachine } from '../model/member.ts'
import type { JobSpec } from '../model/spec.ts'

export const ACCEPT_DOWNTIME = 'set acceptApiDowntime: true to accept that the Kubernetes API is down meanwhile'

/** Passes the consent of a spec to the machines, so that each decision about them sees it. */
export function withApiDowntime<M extends PooledMachine>(
  members: readonly M[],
  { acceptApiDowntime }: Pick<JobSpec, 'acceptApiDowntime'>,
): readonly M[] {
  return acceptApiDowntime ? members.map((member) => ({ ...member, mayStopApi: true })) : members
}

/** True if noderoll could stop a node of this type with `acceptApiDowntime`. */
export function wouldConsentHelp(type: MachineType, { members, outsiders }: ClusterNodes): boolean {
  return cannotLoseANode(type, { members: withApiDowntime(members, { acceptApiDowntime: true }), outsiders }) === null
}

export function stopsTheApi({ type }: Member, nodes: ClusterNodes): boolean {
  return acceptsApiDowntime(nodes) && (type === 'control' || (type === 'etcd' && expectedVoters(nodes).length === 1))
}

export function sayApiDowntime(name: string): string {
  return `the Kubernetes API is down while ${name} restarts, because the cluster has one control-plane node (acceptApiDowntime)`
}
