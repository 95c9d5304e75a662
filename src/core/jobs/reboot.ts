import { bootIdOf, type Machine, type Member, NO_SETTINGS, nameOf } from '../model.js'
import { counted, sayNames } from '../progress.js'
import type { ClusterNodes } from '../quorum.js'
import type { RebootRecord } from '../record.js'
import { isIncluded, isRolled, type JobSpec } from '../spec.js'
import { isToDelete } from '../strategies/rules.js'
import { differs, nodesOfHosts, type PooledNodes } from './selection.js'

/** Whether the operating system of a host asks for a reboot. */
export type RebootSignal = { readonly kind: 'yes' | 'no' } | { readonly kind: 'unknown'; readonly why: string }

export interface RebootFacts {
  readonly stored: RebootRecord | null | undefined
  /** By host name. noderoll reads them only before a reboot with `ifRequired` begins. */
  readonly signals: ReadonlyMap<string, RebootSignal>
}

/** Replaces the stored boot id after the reboot of a machine that reports none. */
export const REBOOTED = 'rebooted'

/** Shows the cluster as a reboot sees it: no setting counts, and a machine is out of date until it has rebooted. */
export function withReboot(cluster: PooledNodes, spec: JobSpec, facts: RebootFacts): PooledNodes {
  const pools = cluster.pools.map((pool) => ({ ...pool, settings: NO_SETTINGS }))
  if (spec.job?.reboot === 'replace') {
    const old = facts.stored?.replaces && new Set(facts.stored.replaces)
    const members = cluster.members.map((member) => {
      const isDue = isRolled(spec.only, member.pool) && (old?.has(member.machine.id) ?? true)
      return { ...member, machine: { ...member.machine, oldBoot: '', behind: isDue ? ['replacement'] : [] } }
    })
    return { ...cluster, pools, members }
  }
  const { members, outsiders, leading } = asWholeHosts(cluster)
  const toReboot = (member: Member): Member => {
    const { keepsPods: _, ...rest } = member.machine
    const machine: Machine = {
      ...rest,
      strategy: rest.host === undefined ? 'powerCycle' : 'reboot',
      oldBoot: bootIdOf(member) ?? '',
      behind: leading.has(rest.id) && isDue(member, spec, facts) ? ['reboot'] : [],
    }
    return { ...member, machine }
  }
  return { pools, outsiders, members: members.map(toReboot) }
}

function isDue(member: Member, { job, only }: JobSpec, { stored, signals }: RebootFacts): boolean {
  if (member.isUnselected || !isRolled(only, member.pool)) return false
  const signal = signals.get(member.machine.name)?.kind
  if (signal === 'no') return false
  if (stored?.bootIds[member.machine.id] !== undefined) return !hasRebooted(member, stored)
  if (job?.reboot === 'ifRequired') return signal === 'yes'
  // A machine that joins during the rollout has just booted.
  return !job?.hasBegun || member.whySkipped !== undefined
}

function hasRebooted(member: Member, stored: RebootFacts['stored']): boolean {
  const old = stored?.bootIds[member.machine.id]
  return old !== undefined && (old === REBOOTED || (bootIdOf(member) ?? old) !== old)
}

/**
 * A reboot stops all roles of a host. So one role leads: the one with the strictest checks. It gets the Node of the
 * host, so that noderoll drains it. The role `etcd` stays a member in any case, because it counts for the quorum.
 */
function asWholeHosts(cluster: ClusterNodes): ClusterNodes & { readonly leading: ReadonlySet<string> } {
  const nodes = nodesOfHosts(cluster)
  const leaders = new Map<string, Member>()
  for (const role of ['worker', 'etcd', 'control'])
    for (const member of cluster.members) if (member.machine.role === role) leaders.set(member.machine.name, member)
  const leads = (member: Member): boolean => (leaders.get(member.machine.name) ?? member) === member
  const members = cluster.members.flatMap((member): Member[] => {
    if (leads(member)) return [{ ...member, node: member.node ?? nodes.get(member.machine.name) ?? null }]
    return member.type === 'etcd' ? [member] : []
  })
  const taken = new Set(nodes.values())
  const outsiders = cluster.outsiders.filter((node) => !taken.has(node))
  return { members, outsiders, leading: new Set(cluster.members.filter(leads).map(({ machine }) => machine.id)) }
}

/** Returns the record with which a reboot begins. `cluster` is the result of `withReboot`, within the limit. */
export function rebootToStore(
  { members, pools }: PooledNodes,
  { job, only }: JobSpec,
  stored: RebootFacts['stored'],
  holder: string,
): RebootRecord {
  const isCut = job?.limit !== undefined && members.some((member) => member.isUnselected && differs(member, pools))
  const isReplace = job?.reboot === 'replace'
  const bootIds: Record<string, string> = {}
  const others: string[] = []
  // An earlier reboot stays unfinished only in pools where this one leaves out a machine that still needs it.
  const waiting = members.filter((member) => (isReplace || !isIncluded(only, member)) && !hasRebooted(member, stored))
  const unfinishedPools = new Set(waiting.map(({ pool }) => pool))
  for (const member of members) {
    const { id, oldBoot = '' } = member.machine
    const old = stored?.bootIds[id]
    const isOurs = !isReplace && isIncluded(only, member)
    if (isOurs && differs(member, pools)) bootIds[id] = old ?? oldBoot
    else if (old !== undefined && (!isOurs || hasRebooted(member, stored))) bootIds[id] = old
    if (old !== undefined && !isOurs && unfinishedPools.has(member.pool)) others.push(id)
  }
  const replaces = isReplace ? { replaces: stored?.replaces ?? members.map(({ machine }) => machine.id) } : {}
  return { endsWith: isCut ? null : holder, bootIds, others, ...replaces }
}

/** Names the machines that an unfinished reboot has already covered, because this rollout leaves them out. */
export function rebootWarnings({ members }: PooledNodes, { job, only }: JobSpec, { stored }: RebootFacts): string[] {
  const isDone = (member: Member): boolean =>
    job?.reboot === 'replace' ? stored?.replaces?.includes(member.machine.id) === false : hasRebooted(member, stored)
  const done = members.filter((member) => isRolled(only, member.pool) && isDone(member)).map(nameOf)
  if (done.length === 0) return []
  return [
    `this rollout continues an unfinished reboot, which has covered ${counted(done.length, 'node')}: ${sayNames(done)}`,
  ]
}

/** Returns why noderoll cannot reboot the selected machines. */
export function rebootRefusals({ members }: PooledNodes, spec: JobSpec, facts: RebootFacts): string[] {
  const names = new Map<string, Set<string>>()
  for (const member of members.filter((one) => isIncluded(spec.only, one))) {
    const why = whyNoReboot(member, spec, facts)
    if (why !== null) names.set(why, (names.get(why) ?? new Set<string>()).add(member.machine.name))
  }
  return [...names].map(([why, refused]) => `reboot of ${sayNames([...refused])}: ${why}`)
}

function whyNoReboot({ machine, node, type }: Member, { job }: JobSpec, facts: RebootFacts): string | null {
  const { host, operation, whyUnknown = 'it reports no boot id' } = machine
  if (job?.reboot === 'replace') {
    const why = 'noderoll replaces only workers in scale sets without machines.inPlace; set reboot to true'
    return type === 'worker' && isToDelete({ ...machine, how: 'roll' }) ? null : `${why}, or choose pools with --pool`
  }
  const skip = 'or skip the node with --skip-node'
  const unfinished = `an earlier rollout left a change unfinished; finish that rollout first, ${skip}`
  if (host?.isUnconfirmed || !['stop', 'reboot'].includes(node?.marks.acting?.act ?? 'stop')) return unfinished
  if (host === undefined)
    return job?.reboot === 'ifRequired'
      ? 'only the provider ssh can ask the operating system; set reboot to true'
      : null
  if (type === 'worker' && (node?.controlPlane || node?.etcdRole))
    return 'the node runs the control plane or etcd; list its host in masters or etcd too, so that noderoll checks the quorum'
  // The host may still be starting after an interrupted reboot. The rollout waits for it.
  if (facts.stored?.bootIds[machine.id] !== undefined) return null
  if (host.bootId === undefined) return `could not read the host (${whyUnknown}); fix the host, ${skip}`
  if (operation !== null) return `the host has an ${operation}; fix the host, ${skip}`
  const signal = facts.signals.get(machine.name)
  return signal?.kind === 'unknown' ? `it is unknown whether the host needs a reboot: ${signal.why}, ${skip}` : null
}
