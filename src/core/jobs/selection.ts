import { matchHosts } from '../match-hosts.js'
import { isMarked, type Member, NO_SETTINGS, type NodeRecord } from '../model.js'
import { inRollOrder } from '../order.js'
import { type ClusterNodes, cannotLoseANode } from '../quorum.js'
import type { EffectivePool } from '../settings.js'
import { isIncluded, type Job, type JobSpec } from '../spec.js'
import { differences } from '../strategies/rules.js'

/** Operators set this annotation on a Node. noderoll only reads it. */
export const EXCLUDE_KEY = 'noderoll.io/exclude'

export interface PooledNodes extends ClusterNodes {
  readonly pools: readonly EffectivePool[]
}

/** Returns the Node of each host, by the name of the host. Only the role `worker` of a host has a Node itself. */
export function nodesOfHosts({ members, outsiders }: ClusterNodes): Map<string, NodeRecord> {
  const hosts = members.filter(({ machine }) => machine.host !== undefined)
  const found = new Map(hosts.flatMap(({ machine, node }) => (node === null ? [] : [[machine.name, node] as const])))
  const others = hosts.map(({ machine }) => machine).filter(({ name }) => !found.has(name))
  const matches = matchHosts(outsiders, others)
  for (const node of outsiders) for (const { name } of matches.get(node.name) ?? []) found.set(name, node)
  return found
}

/** Applies `nodes`, `skipNodes` and the annotation. A name stands for all roles of a host. */
export function withSelection(cluster: ClusterNodes, { nodes, skipNodes = [] }: Job): Member[] {
  const ofHost = nodesOfHosts(cluster)
  const [wanted, skipped] = [nodes && new Set(nodes), new Set(skipNodes)]
  return cluster.members.map((member): Member => {
    const { name } = member.machine
    const node = member.node ?? ofHost.get(name)
    const isIn = (names: ReadonlySet<string>): boolean => names.has(name) || names.has(node?.name ?? name)
    if (isIn(skipped)) return { ...member, whySkipped: 'it is in skipNodes (--skip-node)' }
    if (node?.isExcluded) return { ...member, whySkipped: `it has the annotation ${EXCLUDE_KEY}` }
    return wanted === undefined || isIn(wanted) ? member : { ...member, isUnselected: true }
  })
}

/** Selects the first `limit` machines that need work. Unfinished nodes come first, as in the rollout. */
export function withLimit(cluster: PooledNodes, { job, only, zones }: JobSpec): readonly Member[] {
  const { members, pools } = cluster
  if (job?.limit === undefined) return members
  const poolOrder = pools.map(({ name }) => name)
  const candidates = inRollOrder(members, poolOrder, [], zones).filter(
    (member) => isIncluded(only, member) && differs(member, pools) && cannotLoseANode(member.type, cluster) === null,
  )
  const unfinished = candidates.filter(({ node, isBroken }) => isBroken || (node !== null && isMarked(node.marks)))
  const names = [...new Set([...unfinished, ...candidates].map(({ machine }) => machine.name))]
  if (names.length <= job.limit) return members
  const chosen = new Set(names.slice(0, job.limit))
  const isOver = ({ machine, whySkipped }: Member): boolean => !chosen.has(machine.name) && whySkipped === undefined
  return members.map((member) => (isOver(member) ? { ...member, isUnselected: true } : member))
}

/** Replaces `limit` with the names of its machines. Otherwise, each choice of nodes would select further machines. */
export function begunJob({ limit, ...job }: Job, { members, pools }: PooledNodes, only: JobSpec['only']): Job {
  if (limit === undefined) return { ...job, hasBegun: true }
  const chosen = members.filter((member) => isIncluded(only, member) && differs(member, pools))
  return { ...job, hasBegun: true, nodes: [...new Set(chosen.map(({ machine }) => machine.name))] }
}

/** Returns the names that belong to no machine in a pool. */
export function unknownNames(names: readonly string[], cluster: ClusterNodes): string[] {
  const known = new Set([
    ...cluster.members.flatMap(({ machine, node }) => [machine.name, node?.name]),
    ...[...nodesOfHosts(cluster).values()].map(({ name }) => name),
  ])
  return names.filter((name) => !known.has(name))
}

export function differs({ machine, pool }: Member, pools: readonly EffectivePool[]): boolean {
  return differences(machine, pools.find(({ name }) => name === pool)?.settings ?? NO_SETTINGS).length > 0
}
