import { hasEtcdMember } from '../cluster/etcd-members.ts'
import { expectedVoters } from '../cluster/quorum.ts'
import type { Batch } from '../model/batch.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import { NO_SETTINGS } from '../model/pool.ts'
import { sayReadiness } from '../offer/faults.ts'
import { type PreflightFacts, quorumHoldups } from '../safety/preflight.ts'

export function isOfControlPlane(node: NodeRecord): boolean {
  return node.controlPlane || hasEtcdMember(node)
}

/** Describes an announced control-plane or etcd node as a batch, for the checks that a rollout makes before a stop. */
export function batchOfNotice({ name, providerId, controlPlane }: NodeRecord, nodes: readonly NodeRecord[]): Batch {
  const type = controlPlane ? 'control' : 'etcd'
  const etcdMember = expectedVoters({ members: [], outsiders: nodes }).includes(name)
  const was = { offering: '', rootDiskGiB: null, affinityGroups: [] }
  const machine = { machineId: name, machineName: name, providerId, was, wants: NO_SETTINGS }
  const leaving = { ...machine, node: name, pool: type, type, etcdMember, how: 'roll', why: 'notice' } as const
  return { pool: type, type, recovery: false, nodes: [leaving] }
}

/** Returns why the node must not stop earlier than the platform demands. `facts.outsiders` has all nodes. */
export function whyControlPlaneNeeds(node: NodeRecord, facts: PreflightFacts): string[] {
  const others = facts.outsiders.filter((other) => other.name !== node.name && isOfControlPlane(other))
  return [
    ...others.filter(({ marks }) => isMarked(marks)).map(({ name }) => `a rollout has not finished node ${name}`),
    ...others.filter(({ ready }) => ready !== 'ready').map((other) => `node ${other.name} ${sayReadiness(other)}`),
    ...quorumHoldups(batchOfNotice(node, facts.outsiders).nodes, facts),
  ]
}
