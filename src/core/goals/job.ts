import { withAccepted } from '../change/accepted-machines.ts'
import { closedIn } from '../change/closed.ts'
import { wantsOther } from '../change/opening.ts'
import { emptiedChangeRefusals, failedHostJobRefusals, removedChangeRefusals } from '../change/other-specs.ts'
import { mixedRuleRefusals } from '../change/rules.ts'
import { besideOtherChanges, withChanges } from '../change/selection.ts'
import { isEmpty } from '../change/verdict.ts'
import { type Finding, warning } from '../findings/finding.ts'
import { withHostRules } from '../hosts/host-rules.ts'
import type { Change } from '../model/change.ts'
import { isOutOfDate, type Member, type PooledMachine } from '../model/member.ts'
import { isIncluded, type JobSpec } from '../model/spec.ts'
import type { PooledNodes } from '../pools/settings.ts'
import { withApiDowntime } from '../safety/api-downtime.ts'
import type { GoalFacts, GoalSpec } from './goal.ts'
import { withLimit, withSelection } from './selection.ts'
import { goalOf } from './table.ts'

/** Selects the machines of a job, and gives each machine the need that the goal of the job sees. */
export function assessJob(facts: GoalFacts<PooledMachine>, spec: JobSpec): PooledNodes {
  const goal = goalOf(spec)
  const assessed = goal.assess({ ...facts, members: withApiDowntime(withSelection(facts, spec.job ?? {}), spec) }, spec)
  const cluster = { ...assessed, members: withHostRules(assessed) }
  const skipping = besideOtherChanges(skippingAccepted({ ...facts, ...cluster }, spec), facts.otherChanges ?? [])
  const members = withChanges(skipping, changesOfGoal(facts, spec), facts.record.value, spec)
  return { ...cluster, members: withLimit({ ...cluster, members }, spec) }
}

/** Other settings also go to the accepted machines. The plan must know that before the change is taken over. */
function skippingAccepted(facts: GoalFacts, spec: JobSpec): readonly Member[] {
  const goal = goalOf(spec)
  const hasSameAim = (change: Change): boolean => {
    const pool = facts.pools.find(({ name }) => name === change.pool)
    const wanted = pool && change.accepted.machines.length > 0 && goal.wanted(facts, spec, pool)
    return !(wanted && wantsOther(change, wanted))
  }
  return withAccepted(facts, spec, {
    open: changesOfGoal(facts, spec).filter(hasSameAim),
    closed: changesOfGoal({ changes: closedIn(facts) }, spec).filter(hasSameAim),
    mayRepair: (member) =>
      isIncluded(spec.only, member) &&
      ((member.need.strategy === 'replace' && isOutOfDate(member)) || goal.mayRepair?.(facts, spec, member) === true),
  })
}

function changesOfGoal({ changes }: Pick<GoalFacts, 'changes'>, spec: JobSpec): Change[] {
  return changes.filter(({ kind }) => kind === goalOf(spec).kind(spec))
}

/** Returns why this job cannot begin. `facts` contains the result of `assessJob`. */
export function jobRefusals(facts: GoalFacts, spec: JobSpec, holder: string): Finding[] {
  if (spec.job?.hasBegun) return []
  return [
    ...goalOf(spec).refusals(facts, spec, holder),
    ...removedChangeRefusals({ ...facts, changes: [...facts.changes, ...(facts.otherChanges ?? [])] }, spec),
    ...emptiedChangeRefusals(facts, spec),
    ...failedHostJobRefusals(facts, spec),
    ...mixedRuleRefusals(
      changesOfGoal(facts, spec).filter((change) => !isEmpty(change, facts.members)),
      spec,
    ),
  ]
}

/** Returns what this job leaves undone. */
export function jobWarnings(facts: GoalFacts, spec: GoalSpec): Finding[] {
  const unknown = (spec.job?.removePools ?? []).filter((name) => facts.record.value.pools[name] === undefined)
  return [
    ...goalOf(spec).warnings(facts, spec),
    ...unknown.map((name) => warning('unknownPool', name, `removePools: the cluster has no pool ${name}`)),
  ]
}
