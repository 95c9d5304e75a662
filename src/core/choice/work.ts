import { inRollOrder, type PodOrder } from '../cluster/order.ts'
import { cannotLoseANode } from '../cluster/quorum.ts'
import { yieldingToEmptyZones } from '../groups/zone-spread.ts'
import { inRoleOrder } from '../hosts/role-order.ts'
import { withoutEarlyReturns, withSharedNode } from '../hosts/shared-node.ts'
import { isSilentWorker } from '../hosts/silent-worker.ts'
import { nodesOfHosts } from '../hosts/whole-hosts.ts'
import type { How, Position, RunningNode, Skip } from '../model/batch.ts'
import { sayDifferences } from '../model/difference.ts'
import { isSameRollout } from '../model/holder.ts'
import { isMarked } from '../model/marks.ts'
import { type ClusterNodes, isOutOfDate, type Member, nameOf } from '../model/member.ts'
import type { ClusterRecord } from '../model/record.ts'
import { isIncluded, isRolled, type RolloutSpec } from '../model/spec.ts'
import { isOnlyBusy } from '../pools/only-busy.ts'
import type { EffectivePool } from '../pools/settings.ts'
import { ACCEPT_DOWNTIME, wouldConsentHelp } from '../safety/api-downtime.ts'
import { sayQuarantine } from '../safety/recovery.ts'
import { rulesOf } from '../strategies/rules.ts'
import type { Chosen } from '../strategies/strategy.ts'
import { awaitsOthers, onlyWorking } from './last-working.ts'

/** The current state of the cluster, from which noderoll chooses the next nodes. */
export interface RolloutFacts extends ClusterNodes, Pick<RolloutSpec, 'startStopped' | 'only' | 'zones' | 'slowStart'> {
  readonly pools: readonly EffectivePool[]
  /** Pools whose stored settings noderoll cannot apply (CKS-04), with reasons. Their stopped nodes still start. */
  readonly skippedPools: Readonly<Record<string, string>>
  /** Why the provider refuses to change a machine now, by its id. Such a node waits. */
  readonly refusals?: Readonly<Record<string, readonly string[]>>
  readonly groups?: ClusterRecord['groups']
  /** Id of this rollout, to find the nodes that it put in quarantine. Missing if noderoll only makes a plan. */
  readonly holder?: string
  /** Nodes to roll last in their pool: the etcd leader, and the nodes that run noderoll's workers. */
  readonly goLast: readonly string[]
  readonly byPods?: PodOrder
  readonly tolerateUnready?: number
  /** Nodes that are being rolled now. Missing in a plan. */
  readonly running?: readonly RunningNode[]
  /** Ids of machines that must wait because of a disruption budget. */
  readonly postponed?: ReadonlySet<string>
}

export interface Work extends Chosen {
  readonly how: How
  readonly why: string
  /** Why this node cannot begin yet, although it works. */
  readonly delay?: string
}

/** Finds all remaining work of a rollout. Each list is in the order in which noderoll does the work. */
export function openWork(facts: RolloutFacts, position: Position) {
  // Nodes that are stopped, or that an earlier rollout left unfinished. They come first (CKS-11).
  const recovery: Work[] = []
  const outOfDate: Work[] = []
  // Nodes that this rollout put in quarantine. noderoll retries them once, after all other nodes.
  const again: Work[] = []
  const blocked: Skip[] = []
  const skipped: Skip[] = []
  const waiting: string[] = []
  const silent: string[] = []
  const running = new Set(facts.running?.map(({ machineId }) => machineId))
  const poolOrder = facts.pools.map((pool) => pool.name)
  const goLast = [...facts.goLast, ...yieldingToBroken(facts), ...yieldingToEmptyZones(facts)]
  for (const member of inRollOrder(facts.members, poolOrder, goLast, facts.zones, facts.byPods)) {
    if (running.has(member.machine.id)) continue
    const skip = (why: string) => skipped.push({ name: nameOf(member), pool: member.pool, why })
    if (member.whySkipped !== undefined) {
      if (member.isAccepted || needsWork(member, facts)) skip(member.whySkipped)
      continue
    }
    const rolled = isIncluded(facts.only, member)
    const found = rolled ? member.need.differences : []
    const poolSkipped = facts.skippedPools[member.pool]
    const state = rulesOf(member.need).recoveryOf(member, {
      differs: found.length > 0 && poolSkipped === undefined,
      startStopped: facts.startStopped,
      rolled,
    })
    const delay = state.kind === 'wait' && isOnlyBusy(member) && state.why
    const toRecover = delay ? ({ kind: 'none' } as const) : state
    if (toRecover.kind === 'wait' && !isSilentWorker(member)) waiting.push(toRecover.why)
    else if (toRecover.kind === 'wait' && found.length > 0) silent.push(toRecover.why)
    if (toRecover.kind === 'leave') skip(toRecover.why)
    if (toRecover.kind === 'wait' || toRecover.kind === 'leave' || (toRecover.kind === 'none' && found.length === 0))
      continue
    const how = toRecover.kind === 'do' ? toRecover.how : 'roll'
    const stays = how === 'roll' ? cannotLoseANode(member.type, facts) : null
    if (stays !== null)
      skip(`noderoll must not stop ${stays}${wouldConsentHelp(member.type, facts) ? `; ${ACCEPT_DOWNTIME}` : ''}`)
    else if (how === 'roll' && poolSkipped !== undefined) skip(poolSkipped)
    else if (how === 'roll' && isOurQuarantine(facts, member)) {
      if (position.retried?.includes(member.machine.id)) blocked.push(...inQuarantine([member]))
      else again.push({ member, how, why: 'in quarantine, second attempt' })
    } else if (toRecover.kind === 'none') {
      const works = member.isBroken ? recovery : outOfDate
      const whyLater = delay || sayRefusal(nameOf(member), facts.refusals?.[member.machine.id] ?? [])
      works.push({ member, how, why: sayDifferences(found), ...(whyLater && { delay: whyLater }) })
    } else if (how !== 'start' && position.recovered?.includes(member.machine.id)) {
      // Recover a node only once. Otherwise, the rollout would never end if another client kept restoring noderoll's
      // annotations.
      skip('another client added noderoll annotations to the node again after this rollout had removed them')
    } else recovery.push({ member, how, why: toRecover.why })
  }
  // The preflight decides whether other nodes may go beside a silent host. If that host is due, it goes last.
  if (recovery.length + outOfDate.length + running.size === 0) waiting.push(...silent)
  // Nodes that need no drain come first, because they do not reduce the capacity.
  recovery.sort((a, b) => Number(a.how === 'roll') - Number(b.how === 'roll'))
  const nodes = nodesOfHosts(facts)
  const withNode = (work: Work): Work => ({ ...work, member: withSharedNode(work.member, nodes) })
  const due = outOfDate.map(withNode)
  return { ...inRoleOrder(withoutEarlyReturns(recovery.map(withNode), due), due), again, blocked, skipped, waiting }
}

/** Returns null if the provider has no reason against the change. */
export function sayRefusal(name: string, reasons: readonly string[]): string | null {
  return reasons.length === 0 ? null : `the provider refuses to change ${name}: ${[...new Set(reasons)].join('; ')}`
}

/** Returns the nodes that can begin. Only a worker of the same pool may pass a delayed node (CKS-08). */
export function withoutDelayed(works: readonly Work[]): readonly Work[] {
  const first = works[0]?.delay === undefined ? undefined : works[0].member
  const mayPass = ({ type, pool }: Member): boolean => !first || (type === 'worker' && pool === first.pool)
  return works.filter(({ member, delay }) => delay === undefined && mayPass(member))
}

/** Returns the machines that need a change. Ignores pools that `only` excludes (CKS-29). */
export function outOfDate(facts: Pick<RolloutFacts, 'members' | 'only'>): Member[] {
  return facts.members.filter((member) => isIncluded(facts.only, member) && isOutOfDate(member))
}

/** The last working node of a pool goes after the others. A strategy with spares has its own order. */
function yieldingToBroken(facts: RolloutFacts): string[] {
  return onlyWorking(facts.members)
    .map(({ member }) => member)
    .filter((one) => one.whySkipped === undefined && !rulesOf(one.need).countsExactly && !awaitsOthers(one, facts))
    .map(nameOf)
}

function needsWork(member: Member, { only }: RolloutFacts): boolean {
  const { pool, machine, node } = member
  const isDue = isRolled(only, pool) && (machine.power === 'stopped' || isOutOfDate(member))
  return isDue || (node !== null && isMarked(node.marks))
}

export function inQuarantine(members: readonly Member[]): Skip[] {
  return members.flatMap((member) => {
    const mark = member.node?.marks.quarantine ?? null
    return mark === null ? [] : [{ name: nameOf(member), pool: member.pool, why: sayQuarantine(mark) }]
  })
}

export function hasOwnQuarantine(facts: RolloutFacts, pool: string): boolean {
  return facts.members.some((member) => member.pool === pool && isOurQuarantine(facts, member))
}

function isOurQuarantine({ holder }: RolloutFacts, { node }: Member): boolean {
  const mark = node?.marks.quarantine ?? null
  return mark !== null && holder !== undefined && isSameRollout(mark.rollout, holder)
}
