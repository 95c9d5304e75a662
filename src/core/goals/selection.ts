import { isForNamedNodes } from '../change/named-jobs.ts'
import { cordonRemedies } from '../choice/foreign-cordon.ts'
import { byLastTurn, inRollOrder } from '../cluster/order.ts'
import { cannotLoseANode } from '../cluster/quorum.ts'
import { type Finding, refusal, warning, withRemedies } from '../findings/finding.ts'
import { nodesOfHosts } from '../hosts/whole-hosts.ts'
import { isMarked } from '../model/marks.ts'
import { type ClusterNodes, isOutOfDate, type Member, nameOf, type PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { isIncluded, isRolled, type Job, type JobSpec } from '../model/spec.ts'
import type { PooledNodes } from '../pools/settings.ts'
import { rulesOf } from '../strategies/rules.ts'
import { counted, sayNames } from '../text/lists.ts'

/** Operators set this annotation on a Node. noderoll only reads it. */
export const EXCLUDE_KEY = 'noderoll.io/exclude'

/** Applies `nodes`, `skipNodes` and the annotation. A name stands for all roles of a host. */
export function withSelection(cluster: ClusterNodes<PooledMachine>, { nodes, skipNodes = [] }: Job): PooledMachine[] {
  const ofHost = nodesOfHosts(cluster)
  const [wanted, skipped] = [nodes && new Set(nodes), new Set(skipNodes)]
  return cluster.members.map((member): PooledMachine => {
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
  const candidates = inRollOrder(members, poolOrder, [], zones)
    .sort(byLastTurn)
    .filter(
      (member) => isIncluded(only, member) && isOutOfDate(member) && cannotLoseANode(member.type, cluster) === null,
    )
  const unfinished = candidates.filter(
    ({ node, isBroken, reach }) => isBroken || reach || (node !== null && isMarked(node.marks)),
  )
  const names = [...new Set([...unfinished, ...blockersFirst(candidates, cluster)].map(({ machine }) => machine.name))]
  if (names.length <= job.limit) return members
  const chosen = new Set(names.slice(0, job.limit))
  const isOver = ({ machine, whySkipped }: Member): boolean => !chosen.has(machine.name) && whySkipped === undefined
  return members.map((member) => (isOver(member) ? { ...member, isUnselected: true } : member))
}

/** Adds the nodes that block a pool before its first node. */
function blockersFirst(candidates: readonly Member[], cluster: PooledNodes): Member[] {
  const seen = new Set<string>()
  return candidates.flatMap((member) => {
    if (seen.has(member.pool)) return member
    seen.add(member.pool)
    const ofPool = candidates.filter(({ pool }) => pool === member.pool)
    return [...(rulesOf(member.need).blockers?.(ofPool, cluster, member.pool) ?? []), member]
  })
}

/** Replaces `limit` with the names of its machines. Otherwise, each choice of nodes would select further machines. */
export function begunJob({ limit, ...asked }: Job, { members }: ClusterNodes, only: JobSpec['only']): Job {
  const job = { ...asked, ...(isForNamedNodes(asked) && { isNamed: true }) }
  if (limit === undefined) return { ...job, hasBegun: true }
  const chosen = members.filter((member) => isIncluded(only, member) && isOutOfDate(member))
  return { ...job, hasBegun: true, nodes: [...new Set(chosen.map(({ machine }) => machine.name))] }
}

/** Refuses names in `nodes` and `skipNodes` that are unknown, or that contradict each other. */
export function* selectionRefusals(
  facts: ClusterNodes & { readonly nodes?: readonly NodeRecord[] },
  { job = {}, only }: JobSpec,
): Iterable<Finding> {
  const { members, nodes = facts.outsiders } = facts
  const missing = unknownNames(job.nodes ?? [], facts)
  if (missing.length > 0)
    yield refusal(
      'unknownNode',
      sayNames(missing),
      `nodes (--node): no pool contains ${sayNames(missing)}`,
      'correct the name, or the selector of its pool',
    )
  // After a typo, noderoll would change the very node that the operator wants to protect.
  const unknown = unknownNames(job.skipNodes ?? [], facts).filter((name) => !nodes.some((one) => one.name === name))
  if (unknown.length > 0)
    yield refusal(
      'unknownNode',
      sayNames(unknown),
      `skipNodes (--skip-node): the cluster has no node ${sayNames(unknown)}`,
      'correct or remove the name',
    )
  const named = new Set(job.nodes)
  for (const member of members.filter((one) => named.has(nameOf(one)) || named.has(one.machine.name))) {
    const hasOtherRole = members.some((one) => one.machine.name === member.machine.name && isRolled(only, one.pool))
    const why = member.whySkipped ?? (hasOtherRole ? null : `its pool ${member.pool} is not in only (--pool)`)
    if (why !== null)
      yield withRemedies(
        refusal(
          'nodeNamedAndLeftOut',
          nameOf(member),
          `nodes (--node): contains ${nameOf(member)}, but ${why}`,
          'remove one of the two',
        ),
        cordonRemedies(member),
      )
  }
}

export function* removalRefusals({ outsiders }: ClusterNodes, { job }: JobSpec): Iterable<Finding> {
  const unfinished = outsiders.filter(({ marks }) => isMarked(marks)).map(({ name }) => name)
  if (job?.removePools && unfinished.length > 0)
    yield refusal(
      'unfinishedNodeWithoutPool',
      sayNames(unfinished),
      `removePools: no pool would contain ${sayNames(unfinished)}, which a rollout left unfinished`,
      'finish that rollout first',
    )
}

/** Names the nodes that the selection leaves out of date. `expected` names the work, if the operator expects some. */
export function* leftOutWarnings(
  { members }: ClusterNodes,
  { only }: JobSpec,
  expected: string | null,
): Iterable<Finding> {
  const due = members.filter((member) => isRolled(only, member.pool) && isOutOfDate(member))
  const left = [...new Set(due.filter(({ isUnselected }) => isUnselected).map(nameOf))]
  if (left.length > 0)
    yield warning(
      'nodesLeftForLater',
      sayNames(left),
      `this rollout leaves ${counted(left.length, 'node')} for a later rollout: ${sayNames(left)}`,
    )
  // To finish a node is a change, but it need not be a reboot or a replacement.
  const unfinished = expected === 'change' ? members.filter(({ node }) => node !== null && isMarked(node.marks)) : []
  if (expected !== null && ![...due, ...unfinished].some((member) => isIncluded(only, member)))
    yield warning('nothingToDo', 'cluster', `no selected node needs a ${expected}`)
}

/** Returns the names that belong to no machine in a pool. */
function unknownNames(names: readonly string[], cluster: ClusterNodes): string[] {
  const known = new Set(cluster.members.flatMap(({ machine, node }) => [machine.name, node?.name]))
  return names.filter((name) => !known.has(name))
}
