// A reboot or a task for named nodes is a change of its own. So it works beside an open change, and does not edit it.

import type { Change } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import type { Job } from '../model/spec.ts'
import { isBegun } from '../model/task-progress.ts'

/** A replacement is never such a job, because its new machine gets the model of an open change. */
export function isForNamedNodes({ isNamed, hasBegun, nodes, task, reboot }: Job = {}): boolean {
  const appliesNoSettings = task !== undefined || (reboot !== undefined && reboot !== 'replace')
  return isNamed ?? (!hasBegun && nodes !== undefined && appliesNoSettings)
}

/** Returns the value of `Change.named` for a job that has not begun. */
export function namesKeyOf(job: Job = {}): string | undefined {
  return isForNamedNodes(job) ? keyOf([...(job.nodes ?? [])].sort().join()) : undefined
}

export function isSameWork({ kind, sources }: Change, { task, reboot }: Job): boolean {
  if (task !== undefined) return kind === 'task' && sources.task === task.name
  return reboot !== undefined && kind === (reboot === 'replace' ? 'replace' : 'reboot')
}

/** True if a job for named nodes must answer for this change, because it would otherwise repeat what has failed. */
export function concernsNamedJob(change: Change, job: Job): boolean {
  const { failure, named, due, accepted } = change
  if (failure?.of === 'reboot' && job.task?.reboot !== 'never') return true
  const isHalfDone = Object.entries(due).some(([key, word]) => isBegun(word) && !accepted.machines.includes(key))
  return isSameWork(change, job) && (failure !== null || isHalfDone || named !== undefined)
}
