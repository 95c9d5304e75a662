import { isOutOfService } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { type Change, FIRST_STAGE } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { isNamedIn, type PooledMachine } from '../model/member.ts'
import { isRolled, type Job, type JobSpec } from '../model/spec.ts'
import { isOwn } from './events.ts'
import { dueAgain, withoutOldProgress } from './expiry.ts'
import { merged } from './lifecycle.ts'
import { concernsNamedJob, isForNamedNodes, isSameWork, namesKeyOf } from './named-jobs.ts'

type Facts = Pick<GoalFacts<PooledMachine>, 'changes' | 'members' | 'record' | 'nowMs'>

/** Returns the open changes as this job finds them. The plan shows this view, and the start of the rollout stores it. */
export function changesOfJob(facts: Facts, spec: JobSpec): { changes: Change[]; otherChanges: Change[] } {
  const { job = {} } = spec
  const concerns = (change: Change): boolean =>
    !isForNamedNodes(job) ||
    (job.hasBegun ? isOwn(change, facts.record.value.rollout ?? '') : concernsNamedJob(change, job))
  const [seen, otherChanges] = [facts.changes.filter(concerns), facts.changes.filter((one) => !concerns(one))]
  if (job.hasBegun || !spec.rollout) return { changes: seen, otherChanges }
  const current = withoutOldProgress({ ...facts, changes: seen }, spec)
  const continued = current.filter((one) => isSameWork(one, job) && isRolled(spec.only, one.pool))
  const ofPools = [...new Set(continued.map(({ pool }) => pool))].map((pool) =>
    continuedBy(job, asOne(continued.filter((one) => one.pool === pool)), facts.members),
  )
  return { changes: [...ofPools, ...current.filter((one) => !continued.includes(one))], otherChanges }
}

/** The change of the whole pool keeps its rules and its stage. */
function asOne(changes: readonly Change[]): Change {
  return [...changes].sort((a, b) => Number(a.named !== undefined) - Number(b.named !== undefined)).reduce(merged)
}

/** A named node gets its turn, unless this job only repeats the unfinished job that has given it one. */
function continuedBy(job: Job, change: Change, members: readonly PooledMachine[]): Change {
  const named = namesKeyOf(job)
  if (named !== undefined && named === change.named) return change
  const again = members.filter((one) => one.pool === change.pool && isNamedIn(job.nodes, one) && !isOutOfService(one))
  const continued = dueAgain(change, again)
  if (change.named === undefined) return continued
  const kept = new Set([...change.touched, ...again.map(({ machine }) => keyOf(machine.id))])
  return {
    ...continued,
    named,
    stage: { ...FIRST_STAGE, machines: change.stage.machines },
    approvals: [],
    due: Object.fromEntries(Object.entries(continued.due).filter(([key]) => kept.has(key))),
  }
}
