// Lists of machines go stale, and stored pools outlive their spec. A rollout would then miss machines, or resize others.

import { hasName } from '../cluster/membership.ts'
import { type Finding, refusal, warning } from '../findings/finding.ts'
import { isOutOfDate, type Member, nameOf } from '../model/member.ts'
import type { ClusterRecord } from '../model/record.ts'
import { isIncluded, isRolled, type RolloutSpec } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'
import { isWorkerNode } from './guess-pools.ts'
import { asksAnything, type EffectivePool, type PooledNodes } from './settings.ts'
import { askedSettings } from './stored-pools.ts'

interface Facts extends PooledNodes {
  readonly record: { readonly value: ClusterRecord }
  readonly machineGroups: readonly { readonly id: string }[]
}

export function staleSelectorRefusals(facts: Facts, spec: RolloutSpec): Finding[] {
  if (!spec.rollout || spec.job?.undo) return []
  return facts.pools.flatMap((pool) => {
    const isAsking = isRolled(spec.only, pool.name) && asksAnything(pool)
    if (pool.select.kind === 'rest') return isAsking ? emptiedByStoredPools(facts, spec, pool) : []
    const unknown = unknownNames(facts, pool)
    const isEmpty = membersOf(facts, pool).length === 0
    const lostItsLabels = pool.select.kind === 'labels' && isEmpty && pool.settings.offerings !== null
    const strays = unknown.length > 0 || lostItsLabels ? straysOf(facts, spec, pool) : []
    if (strays.length > 0) return wouldResize(pool, unknown, strays)
    return unknown.length > 0 && isAsking && isEmpty && mayMeanOthers(facts, pool) ? emptyList(pool, unknown) : []
  })
}

/** A new node falls into the pool without a selector, even if it was made for another one. */
export function newcomerWarnings(facts: PooledNodes, { only }: Pick<RolloutSpec, 'only'>): Finding[] {
  return facts.pools.flatMap((pool) => {
    const rest = pool.select.kind === 'rest' ? undefined : restOf(facts, pool)
    const alike = resizedIn(facts, rest, only).filter((member) => isOdd(member, rest) && hasSizeOf(pool, member))
    if (alike.length === 0 || rest?.previous.offerings === null) return []
    const reason = `pool ${rest?.name} resizes ${sayNames(alike.map(withSize))}, which has the size of pool ${pool.name}`
    return warning('sizeOfOtherPool', pool.name, reason, `to keep that size, add it to pools.${pool.name}.select`)
  })
}

function membersOf({ members }: PooledNodes, { name }: EffectivePool): Member[] {
  return members.filter(({ pool }) => pool === name)
}

function restOf({ pools }: PooledNodes, { type }: EffectivePool): EffectivePool | undefined {
  return type === 'worker' ? pools.find(({ select }) => select.kind === 'rest') : undefined
}

/** A scale set can have no instance. */
function unknownNames({ members, machineGroups }: Facts, { type, select }: EffectivePool): string[] {
  if (select.kind !== 'machines' || type === 'etcd') return []
  const isKnown = (name: string): boolean =>
    members.some(({ machine }) => hasName(machine, name)) || machineGroups.some(({ id }) => id === name.toLowerCase())
  return select.names.filter((name) => !isKnown(name))
}

/** True if the machines of an empty list may still exist under other names. */
function mayMeanOthers(facts: Facts, pool: EffectivePool): boolean {
  const isOfType = facts.outsiders.some((node) => (pool.type === 'control' ? node.controlPlane : isWorkerNode(node)))
  if (isOfType || restOf(facts, pool) === undefined) return isOfType
  const stored = askedSettings(facts.record.value, pool.name).offerings
  const hasNewSize = stored !== null && stored.join() !== pool.settings.offerings?.join()
  const isOnlyWork = stored === null && !facts.members.some(isOutOfDate)
  return hasNewSize || isOnlyWork
}

/** A machine that its pool misses falls into the pool without a selector. Returns those that may be such. */
function straysOf(facts: Facts, { only }: RolloutSpec, pool: EffectivePool): Member[] {
  const rest = restOf(facts, pool)
  const resized = resizedIn(facts, rest, only)
  const mayBeMistyped = JSON.stringify(facts.record.value.pools[pool.name]?.select) !== JSON.stringify(pool.select)
  if (mayBeMistyped && asksAnything(pool)) return resized
  const sizes = new Set(unchangedIn(facts, rest, only).map(({ machine }) => machine.offering))
  // A pool with labels can be empty for good reasons, so only its own size speaks for a stray.
  const mayBelong = (member: Member): boolean =>
    hasSizeOf(pool, member) || (pool.select.kind === 'machines' && sizes.size > 1)
  return resized.filter((member) => isOdd(member, rest) && mayBelong(member))
}

function unchangedIn(facts: PooledNodes, pool: EffectivePool | undefined, only: RolloutSpec['only']): Member[] {
  return (pool ? membersOf(facts, pool) : []).filter(
    (member) => member.reach === undefined && member.machine.group === undefined && isIncluded(only, member),
  )
}

function resizedIn(facts: PooledNodes, pool: EffectivePool | undefined, only: RolloutSpec['only']): Member[] {
  return unchangedIn(facts, pool, only).filter(({ need }) => need.differences.some(({ kind }) => kind === 'offerings'))
}

function isOdd({ machine }: Member, pool: EffectivePool | undefined): boolean {
  return !pool?.previous.offerings?.includes(machine.offering)
}

function hasSizeOf({ previous, settings }: EffectivePool, { machine }: Member): boolean {
  return [previous, settings].some(({ offerings }) => offerings?.includes(machine.offering))
}

function withSize(member: Member): string {
  return `${nameOf(member)} (${member.machine.offering})`
}

function wouldResize({ name, select }: EffectivePool, unknown: readonly string[], strays: readonly Member[]): Finding {
  const [what, otherwise] =
    select.kind === 'machines'
      ? [`machines: no node runs on ${sayNames(unknown)}`, 'remove the unknown names']
      : ['labels: no node has them', 'store the pools once with rollout: false']
  return refusal(
    'staleSelector',
    name,
    `pools.${name}.select.${what}, and pool ${strays[0]?.pool} would resize ${sayNames(strays.map(withSize))}`,
    `if a node belongs to ${name}, correct the selector or the node. Otherwise, ${otherwise}, or list ${name} in removePools`,
  )
}

function emptyList({ name }: EffectivePool, unknown: readonly string[]): Finding {
  return refusal(
    'emptyPool',
    name,
    `pools.${name}.select: no node has the machines ${unknown.join(',')}`,
    "correct them, or check the project and the rights of the provider's login",
  )
}

function emptiedByStoredPools(facts: Facts, spec: RolloutSpec, rest: EffectivePool): Finding[] {
  const isOmitted = ({ name }: EffectivePool): boolean => !spec.pools.some((pool) => pool.name === name)
  const holders = facts.pools
    .filter((pool) => pool.type === 'worker' && isOmitted(pool) && membersOf(facts, pool).length > 0)
    .map(({ name }) => name)
  if (membersOf(facts, rest).length > 0 || holders.length === 0) return []
  return [
    refusal(
      'emptyPool',
      rest.name,
      `pool ${rest.name} selects no node, because the pools of earlier rollouts have all others: ${sayNames(holders)}`,
      `write the settings for those pools, or add removePools: [${holders.join(', ')}]`,
    ),
  ]
}
