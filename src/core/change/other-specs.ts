import { type Finding, refusal, warning } from '../findings/finding.js'
import type { PooledMachine } from '../model/member.js'
import type { RolloutSpec } from '../spec.js'
import { isRolled, type JobSpec } from '../spec.js'
import { type Change, type ChangeKind, isExhausted } from './change.js'
import { hasTraces } from './reach.js'

export function sayKind({ kind, pool }: Pick<Change, 'kind' | 'pool'>): string {
  return `the ${{ settings: 'change', reboot: 'reboot', replace: 'replacement', task: 'task' }[kind]} of pool ${pool}`
}

function needsApproval({ rules, stage }: Change): boolean {
  const [current, ...later] = (rules?.stages ?? []).slice(stage.index)
  return (!!current?.approval && !stage.isApproved) || later.some(({ approval }) => approval !== null)
}

/** Returns why only a spec for this pool may carry the change further, or null. */
function whyReserved(change: Change): string | null {
  const { failure, rules, stage } = change
  if (failure !== null) return `has failed (${failure.type}, id ${failure.id})`
  if (rules === null) return null
  if (needsApproval(change)) return 'still needs an approval'
  if (rules.stages.slice(stage.index).some(({ soakSeconds }) => soakSeconds > 0)) return 'still needs a soak'
  return rules.windows.length + rules.gates.length > 0 || rules.hooks !== null ? 'has windows, gates or hooks' : null
}

/**
 * Returns a warning for each pool that this spec must skip, by pool: another spec has begun a change there, and the
 * change has failed or has rules. A spec without pools continues each change, and so does a spec for hosts.
 */
export function reservedPools(
  changes: readonly Change[],
  members: readonly PooledMachine[],
  kind: ChangeKind,
  { pools, only }: Pick<RolloutSpec, 'pools' | 'only'>,
): Map<string, Finding> {
  const named = pools.map(({ name }) => name)
  if (named.length === 0 || members.some(({ machine }) => machine.host !== undefined)) return new Map()
  const isOfThisSpec = ({ pool, specPools }: Change): boolean =>
    named.includes(pool) || [...specPools].sort().join() === [...named].sort().join()
  const whySkipped = (change: Change): string | null => {
    if (change.kind === kind || change.failure !== null) return whyReserved(change)
    return change.provenAt === null && change.touched.length > 0 ? 'is not finished' : null
  }
  return new Map(
    changes.flatMap((change) => {
      const why = isRolled(only, change.pool) && !isOfThisSpec(change) ? whySkipped(change) : null
      const fix = 'To continue it, run a spec that names this pool'
      return why === null
        ? []
        : [
            [
              change.pool,
              warning(
                'poolOfOtherSpec',
                change.pool,
                `this rollout skips pool ${change.pool}, because its open change ${why}`,
                fix,
              ),
            ] as const,
          ]
    }),
  )
}

/** A reboot would hide what another change must still prove. A replacement would spread new settings past their rules. */
export function* otherChangeRefusals(
  changes: readonly Change[],
  kind: ChangeKind,
  { only }: JobSpec,
): Iterable<Finding> {
  for (const change of changes.filter((one) => one.kind !== kind && one.kind !== 'task' && isRolled(only, one.pool))) {
    const isInTheWay =
      change.kind === 'settings' && (kind === 'replace' ? !isPastItsStages(change) : change.provenAt === null)
    const other = change.failure?.of === kind ? { ...change, failure: null } : change
    const why = other.failure !== null || isInTheWay ? whyReserved(other) : null
    const field = kind === 'task' ? 'task' : 'reboot'
    if (why !== null)
      yield refusal(
        'otherChangeOpen',
        change.pool,
        `${field}: ${sayKind(change)} ${why}`,
        'end it first. noderoll status shows the ways on',
      )
  }
}

function isPastItsStages(change: Change): boolean {
  return isExhausted(change) && !needsApproval(change)
}

/** Without its pool, nothing would check what a change has left unproven. */
export function* removedChangeRefusals(
  changes: readonly Change[],
  members: readonly PooledMachine[],
  { job }: JobSpec,
): Iterable<Finding> {
  for (const change of changes)
    if (job?.removePools?.includes(change.pool) && change.provenAt === null && hasTraces(change, members))
      yield refusal(
        'otherChangeOpen',
        change.pool,
        `removePools: ${sayKind(change)} is not proven`,
        'end it first. noderoll status shows the ways on',
      )
}
