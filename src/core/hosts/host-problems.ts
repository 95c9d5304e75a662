import { reachOf } from '../cluster/reach.ts'
import type { Change } from '../model/change.ts'
import { type ClusterNodes, isNamedIn, type Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Problem } from '../model/problem.ts'
import { isRolled, type JobSpec } from '../model/spec.ts'
import { type Identity, identityAmong, sayIdentity } from './identity.ts'
import { guessesWithoutNode, type Inventory } from './inventory.ts'
import { isSilentWorker } from './silent-worker.ts'
import { nodesOfHosts } from './whole-hosts.ts'

interface HostsFacts extends ClusterNodes {
  readonly nodes: readonly NodeRecord[]
  readonly changes: readonly Change[]
  readonly inventory?: Inventory | undefined
}

const NO_HOST_ANSWERS =
  'no host answers, so check their addresses (machines.masters and machines.nodes, or the inventory) and machines.jump. Otherwise, '

/** Finds the hosts that are not their Node. While one exists, noderoll chooses no node. */
export function wrongHosts(facts: HostsFacts): Problem[] {
  return [...guessesWithoutNode(facts), ...withIdentity('other', facts, oneRoleOfEach(facts.members))]
}

/**
 * Finds the hosts of which noderoll knows too little to begin. A host that an unfinished change has touched may still
 * be starting, so the rollout waits for it instead. `needsAll`: the rollout also copies files to skipped hosts.
 */
export function unknownHosts(facts: HostsFacts, needsAll: boolean, { job, only }: JobSpec = {}): Problem[] {
  const reaches = facts.changes.map(reachOf)
  const touched = facts.members.filter(({ machine, node }) => node?.marks.acting || reaches.some((of) => of(machine)))
  const names = new Set(touched.map(({ machine }) => machine.name))
  const hosts = oneRoleOfEach(facts.members).filter(({ machine }) => !names.has(machine.name))
  const reachesNone = hosts.every(({ machine }) => machine.host?.isUnreachable)
  const fix = `${reachesNone ? NO_HOST_ANSWERS : ''}fix the host or its login, or ${needsAll ? 'remove it from the inventory' : 'skip it with --skip-node (skipNodes)'}`
  // A limit chooses among the hosts that are due, so it needs the answers of all.
  const isUnrelated = (member: Member): boolean =>
    isSilentWorker(member) && (!isRolled(only, member.pool) || (!!job?.nodes && !isNamedIn(job.nodes, member)))
  const needed = new Set(facts.members.flatMap((member) => (isUnrelated(member) ? [] : member.machine.name)))
  const unread = hosts
    .filter(({ machine }) => needsAll || needed.has(machine.name))
    .filter(({ machine, whySkipped }) => machine.power === 'unknown' && (needsAll || whySkipped === undefined))
    .filter(({ machine }) => machine.host?.refusal === undefined)
    .map(({ machine }) => ({ where: `host ${machine.name}`, what: `could not be read (${machine.whyUnknown})`, fix }))
  return [...unread, ...withIdentity('unproven', facts, hosts)]
}

function oneRoleOfEach(members: readonly Member[]): Member[] {
  const hosts = members.filter(({ machine }) => machine.host !== undefined)
  return [...new Map(hosts.map((member) => [member.machine.name, member])).values()]
}

function withIdentity(kind: Identity['kind'], facts: HostsFacts, hosts: readonly Member[]): Problem[] {
  if (hosts.length === 0) return []
  const [identityOf, nodes] = [identityAmong(facts.nodes), nodesOfHosts(facts)]
  return hosts.flatMap(({ machine: { name, host }, whySkipped }) => {
    if (host?.bootId === undefined || whySkipped !== undefined) return []
    const node = nodes.get(name) ?? null
    const found = identityOf(host, node)
    return found.kind === 'same' || found.kind !== kind
      ? []
      : { where: `host ${name}`, ...sayIdentity(found, host, node) }
  })
}
