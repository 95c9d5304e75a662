import type { Change } from '../change/change.js'
import { hasTraces } from '../change/reach.js'
import type { GoalFacts } from '../goals/goal.js'
import { nameOf, type PooledMachine } from '../model/member.js'
import type { Job } from '../spec.js'
import { DONE, progressOf } from './progress.js'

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
