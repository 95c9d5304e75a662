import { hasRebooted, reachOf } from '../cluster/reach.ts'
import type { Change, ChangeKind } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { bootIdOf, isOutOfDate, type PooledMachine } from '../model/member.ts'
import { isIncluded, isRolled, type JobSpec } from '../model/spec.ts'
import type { GoalFacts } from './goal.ts'

/** The open reboot or replacement of one pool. */
export interface Round {
  readonly change: Change
  includes(member: PooledMachine): boolean
  /** True if the round itself has rebooted or created the machine. A restart by others does not count. */
  covers(member: PooledMachine): boolean
}

export function kindOf({ job }: JobSpec): ChangeKind {
  return job?.reboot === 'replace' ? 'replace' : 'reboot'
}

/** Returns the rounds that this rollout continues, by pool. Trials that have covered all selected nodes end theirs. */
export function roundOf(facts: GoalFacts<PooledMachine>, spec: JobSpec): ReadonlyMap<string, Round> {
  const open = facts.changes.filter(({ kind, pool }) => kind === kindOf(spec) && isRolled(spec.only, pool))
  const rounds = new Map(open.map((change) => [change.pool, asRound(change)]))
  if (spec.job?.hasBegun || open.some(({ provenAt }) => provenAt === null)) return rounds
  const selected = facts.members.filter((member) => isIncluded(spec.only, member))
  return selected.every((member) => rounds.get(member.pool)?.covers(member)) ? new Map() : rounds
}

function asRound(change: Change): Round {
  const [reach, before] = [reachOf(change), new Set(change.before)]
  return {
    change,
    includes: ({ machine }) => keyOf(machine.id) in change.due,
    covers: (member) =>
      change.kind === 'replace'
        ? reach(member.machine) !== undefined && !before.has(keyOf(member.machine.id))
        : reach(member.machine) !== undefined && hasRebooted(change, member),
  }
}

/** Returns the machines of a pool that belong to the round, each with the boot id that it must lose. */
export function dueMachines(
  { members, signals }: GoalFacts,
  { job }: JobSpec,
  pool: string,
  rounds: ReadonlyMap<string, Round>,
): Change['due'] {
  const stored = rounds.get(pool)?.change.due ?? {}
  const due = members.flatMap((member) => {
    const key = keyOf(member.machine.id)
    const [old, now] = [stored[key], bootIdOf(member)]
    const isSelected = isOutOfDate(member) && !(job?.nodes !== undefined && member.isUnselected)
    if (member.pool !== pool) return []
    if (isSelected) return [[key, job?.reboot === 'replace' ? '' : now === null ? (old ?? '') : keyOf(now)] as const]
    const hasNoNeed = signals.get(member.machine.name)?.kind === 'no' && member.reach === undefined
    return old === undefined || hasNoNeed ? [] : [[key, old] as const]
  })
  return Object.fromEntries(due)
}
