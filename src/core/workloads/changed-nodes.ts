import { whyNotReady } from '../health.js'
import { isBeingDeleted, type Member, NO_SETTINGS, nameOf } from '../model.js'
import { differences } from '../strategies/rules.js'
import type { RolloutFacts } from '../work.js'
import type { Changes } from './ledger.js'

export interface ChangedNode {
  readonly member: Member
  readonly sinceMs: number
}

/** Temporal's clock and the API server's clock may differ by this much. */
const CLOCK_SKEW_MS = 30_000

/** Returns the nodes that the rollout has changed or added, the latest change last. */
export function changedNodes(facts: Pick<RolloutFacts, 'members' | 'pools'>, changes: Changes): ChangedNode[] {
  const named = new Map(changes.nodes)
  const addedSinceMs = ({ pool, node, machine }: Member) => {
    const sinceMs = changes.replacedPools[pool]
    if (sinceMs === undefined || (node?.createdAtMs ?? 0) < sinceMs - CLOCK_SKEW_MS) return undefined
    const settings = facts.pools.find(({ name }) => name === pool)?.settings ?? NO_SETTINGS
    return differences(machine, settings).length === 0 ? sinceMs : undefined
  }
  return facts.members
    .flatMap((member) => {
      const sinceMs = named.get(nameOf(member)) ?? addedSinceMs(member)
      return sinceMs === undefined ? [] : [{ member, sinceMs }]
    })
    .sort((a, b) => a.sinceMs - b.sinceMs)
}

export function sinceByName(changed: readonly ChangedNode[]): Map<string, number> {
  return new Map(changed.map(({ member, sinceMs }) => [nameOf(member), sinceMs]))
}

/** A node that another tool takes down, such as an autoscaler, is not broken. */
export function brokenNodes(changed: readonly ChangedNode[]): string[] {
  const kept = changed.filter(({ member }) => !isBeingDeleted(member.machine) && !member.node?.busyWith)
  return kept.flatMap(({ member }) => whyNotReady(member) ?? [])
}
