import { inNewRound } from '../change/expiry.ts'
import { isSameWork } from '../change/named-jobs.ts'
import { isOld, lastProgressOf } from '../change/progress-age.ts'
import { hasTraces } from '../cluster/reach.ts'
import type { GoalFacts } from '../goals/goal.ts'
import { type Change, union } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { nameOf, type PooledMachine } from '../model/member.ts'
import type { Job } from '../model/spec.ts'
import type { HostAnswer } from '../model/task.ts'
import { changeIdIn, DONE, progressOf } from '../model/task-progress.ts'

/** After this time, a proven trial with `limit` no longer decides what the other hosts get. */
const TRIAL_MS = 7 * 24 * 3_600_000

/** Returns the open changes that this job continues: those of a task with the same name, in all pools. */
export function roundOf({ changes, members, nowMs }: GoalFacts<PooledMachine>, { task, hasBegun }: Job): Change[] {
  const open = changes.filter(({ kind, sources }) => kind === 'task' && sources.task === task?.name)
  if (hasBegun) return open
  const isAlive = (change: Change): boolean =>
    change.provenAt === null ? hasTraces(change, members) : nowMs - Date.parse(change.provenAt) <= TRIAL_MS
  return open.some(isAlive) ? open : []
}

/** True if the host has finished the task, but may have caused the failure of the change, such as a failed soak. */
export function isSuspect(change: Change | undefined, member: PooledMachine): boolean {
  const nodes = change?.failure?.nodes
  if (nodes === undefined || progressOf(change, member.machine.id) !== DONE) return false
  return nodes.length === 0 || nodes.includes(nameOf(member))
}

/**
 * Work such as a restart leaves no trace, so a user's task may recognize a finished host only by the id of the change.
 * Returns the id for a second `check`, or null if the answer without an id is final.
 */
export function idForSecondCheck(
  facts: GoalFacts<PooledMachine>,
  job: Job,
  member: PooledMachine,
  answer: HostAnswer,
): string | null {
  const { task } = job
  // With the id, a task could hide the versions that have appeared since.
  if (!task?.path || answer.kind !== 'outdated' || answer.updates !== undefined) return null
  const change = roundOf(facts, job).find(({ pool }) => pool === member.pool)
  if (change === undefined || progressOf(change, member.machine.id) !== DONE || isSuspect(change, member)) return null
  // `roundOf` ends a proven trial, but no failed or cancelled change.
  if (!job.hasBegun && change.provenAt === null && isOld(lastProgressOf(change, facts.changes), facts.nowMs))
    return null
  return changeIdIn([change], task) || null
}

/** An approval and a soak cover the versions that they saw. So a task begins its stages again if its hosts report others. */
export function withNewRounds(facts: GoalFacts<PooledMachine>, job: Job = {}): readonly Change[] {
  const { changes, members, task: read } = facts
  // Another version of Kubernetes is another change anyway, and its order of hosts is fixed.
  if (read === undefined || job.task?.kubernetesVersion) return changes
  return changes.map((change) => {
    if (!isSameWork(change, job)) return change
    const answerOf = ({ machine }: PooledMachine): string | undefined => read.answers.get(machine.name)?.kind
    const done = members.filter((one) => progressOf(change, one.machine.id) === DONE)
    const seen = new Set(change.versions)
    const hasUnseen = change.versions !== undefined && versionsOf(facts, change.pool).some((key) => !seen.has(key))
    if (!hasUnseen && !done.some((one) => answerOf(one) === 'outdated')) return change
    const again = done.filter((one) => answerOf(one) !== 'current')
    return { ...inNewRound(change, again, facts), versions: [] }
  })
}

/** Returns a key for each version that the task would install in this pool. */
export function versionsOf({ members, task: read }: GoalFacts<PooledMachine>, pool: string): string[] {
  const updates = members.flatMap((one) => (one.pool === pool && read?.answers.get(one.machine.name)?.updates) || [])
  return union(updates.map(({ name, to }) => `${name}=${to}`)).map(keyOf)
}
