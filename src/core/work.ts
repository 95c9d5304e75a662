import type { How, Position, RunningNode, Skip } from './batch.js'
import { isSameRollout } from './holder.js'
import { isMarked, type Member, NO_SETTINGS, nameOf } from './model.js'
import { inRollOrder } from './order.js'
import { type ClusterNodes, cannotLoseANode } from './quorum.js'
import type { ClusterRecord } from './record.js'
import { sayQuarantine } from './recovery.js'
import { inRoleOrder } from './role-order.js'
import type { EffectivePool } from './settings.js'
import { isIncluded, isRolled, type RolloutSpec } from './spec.js'
import { differences, rulesOf } from './strategies/rules.js'
import type { Chosen } from './strategies/strategy.js'

/** The current state of the cluster, from which noderoll chooses the next nodes. */
export interface RolloutFacts extends ClusterNodes, Pick<RolloutSpec, 'startStopped' | 'only' | 'zones'> {
  readonly pools: readonly EffectivePool[]
  /** Pools whose stored settings noderoll cannot apply (CKS-04), with reasons. Their stopped nodes still start. */
  readonly skippedPools: Readonly<Record<string, string>>
  readonly groups?: ClusterRecord['groups']
  /** Id of this rollout, to find the nodes that it put in quarantine. Missing if noderoll only makes a plan. */
  readonly holder?: string
  /** Nodes to roll last in their pool: the etcd leader, and the nodes that run noderoll's workers. */
  readonly goLast: readonly string[]
  /** Nodes that are being rolled now. Missing if an older noderoll version started the rollout. */
  readonly running?: readonly RunningNode[]
  /** Ids of machines that must wait because of a disruption budget. */
  readonly postponed?: ReadonlySet<string>
}

export interface Work extends Chosen {
  readonly how: How
  readonly why: string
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
  const running = new Set(facts.running?.map(({ machineId }) => machineId))
  const poolOrder = facts.pools.map((pool) => pool.name)
  for (const member of inRollOrder(facts.members, poolOrder, facts.goLast, facts.zones)) {
    if (running.has(member.machine.id)) continue
    const skip = (why: string) => skipped.push({ name: nameOf(member), pool: member.pool, why })
    if (member.whySkipped !== undefined) {
      if (needsWork(member, facts)) skip(member.whySkipped)
      continue
    }
    const rolled = isIncluded(facts.only, member)
    const found = changesOf(member, facts)
    const poolSkipped = facts.skippedPools[member.pool]
    const need = rulesOf(member.machine).recoveryOf(member, {
      differs: found.length > 0 && poolSkipped === undefined,
      startStopped: facts.startStopped,
      rolled,
    })
    if (need.kind === 'wait') waiting.push(need.why)
    if (need.kind === 'leave') skip(need.why)
    if (need.kind === 'wait' || need.kind === 'leave' || (need.kind === 'none' && found.length === 0)) continue
    const how = need.kind === 'do' ? need.how : 'roll'
    const stays = how === 'roll' ? cannotLoseANode(member.type, facts) : null
    if (stays !== null) skip(`noderoll must not stop ${stays}`)
    else if (how === 'roll' && poolSkipped !== undefined) skip(poolSkipped)
    else if (how === 'roll' && isOurQuarantine(facts, member)) {
      if (position.retried?.includes(member.machine.id)) blocked.push(...inQuarantine([member]))
      else again.push({ member, how, why: 'in quarantine, second attempt' })
    } else if (need.kind === 'none') {
      const works = member.isBroken ? recovery : outOfDate
      works.push({ member, how, why: found.map(({ text }) => text).join(', ') })
    } else if (how !== 'start' && position.recovered?.includes(member.machine.id)) {
      // Recover a node only once. Otherwise, the rollout would never end if another client kept restoring noderoll's
      // annotations.
      skip('another client added noderoll annotations to the node again after this rollout had removed them')
    } else recovery.push({ member, how, why: need.why })
  }
  // Nodes that need no drain come first, because they do not reduce the capacity.
  recovery.sort((a, b) => Number(a.how === 'roll') - Number(b.how === 'roll'))
  return { ...inRoleOrder(recovery, outOfDate), again, blocked, skipped, waiting }
}

/** Returns the machines that differ from the settings of their pool. Ignores pools that `only` excludes (CKS-29). */
export function outOfDate(facts: Pick<RolloutFacts, 'members' | 'pools' | 'only'>): Member[] {
  return facts.members.filter((member) => changesOf(member, facts).length > 0)
}

function needsWork({ pool, type, machine, node }: Member, facts: RolloutFacts): boolean {
  const isStopped = machine.power === 'stopped' && isRolled(facts.only, pool)
  return (
    isStopped || (node !== null && isMarked(node.marks)) || changesOf({ pool, type, machine, node }, facts).length > 0
  )
}

function changesOf(member: Member, { pools, only }: Pick<RolloutFacts, 'pools' | 'only'>) {
  const { machine, pool } = member
  const settings = pools.find(({ name }) => name === pool)?.settings ?? NO_SETTINGS
  return isIncluded(only, member) ? differences(machine, settings) : []
}

export function inQuarantine(members: readonly Member[]): Skip[] {
  return members.flatMap((member) => {
    const mark = member.node?.marks.quarantine ?? null
    return mark === null ? [] : [{ name: nameOf(member), pool: member.pool, why: sayQuarantine(mark) }]
  })
}

function isOurQuarantine({ holder }: RolloutFacts, { node }: Member): boolean {
  const mark = node?.marks.quarantine ?? null
  return mark !== null && holder !== undefined && isSameRollout(mark.rollout, holder)
}
