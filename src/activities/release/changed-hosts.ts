import type { ReleaseInput } from '../../api/activities.ts'
import { type Change, failureIdOf } from '../../core/model/change.ts'
import type { ChangedHost } from '../../core/model/changed-host.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { Task, TaskHost } from '../../core/model/task.ts'
import { changedHost, MOST_CHANGED_HOSTS, suspectHosts } from '../../core/tasks/changed-hosts.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { readHostEffect } from '../tasks/host-effect.ts'
import { asTaskHosts, taskCalls } from '../tasks/task-call.ts'

/** Asks the hosts what a failed task has changed. Returns a function that adds their answers to the stored failure. */
export async function readChangedHosts(
  step: Step,
  { asked, rollout, applied = [] }: ReleaseInput,
  facts: ClusterFacts,
): Promise<(record: ClusterRecord) => ClusterRecord> {
  const task = asked?.job?.task
  const hasFailed = ({ kind, failure }: Change): boolean => kind === 'task' && failure?.id === failureIdOf(rollout)
  const failed = facts.record.value.changes?.filter(hasFailed) ?? []
  if (task === undefined || failed.length === 0) return (record) => record
  const found = await Promise.all(
    failed.map(async (change) => {
      const all = asTaskHosts(suspectHosts(change, facts.members), facts)
      const read = all.slice(0, MOST_CHANGED_HOSTS).map((host) => readHost(step, task, change, host, applied))
      const unlistedHosts = all.length - read.length
      return [change.pool, { hosts: await Promise.all(read), ...(unlistedHosts > 0 && { unlistedHosts }) }] as const
    }),
  )
  const ofPool = new Map(found)
  const withHosts = (change: Change): Change =>
    change.failure && hasFailed(change)
      ? { ...change, failure: { ...change.failure, ...ofPool.get(change.pool) } }
      : change
  return (record) => (record.changes ? { ...record, changes: record.changes.map(withHosts) } : record)
}

async function readHost(
  step: Step,
  task: Task,
  { sources }: Change,
  host: TaskHost,
  applied: readonly ChangedHost[],
): Promise<ChangedHost> {
  const name = host.node ?? host.machineName
  const mayAsk = step.world.checkTask(task).length === 0
  const withinMs = (step.attempt.givenSeconds * 1000) / 4
  const effect = mayAsk
    ? await readHostEffect(step, taskCalls(step, task, sources.id ?? '')(host), undefined, withinMs)
    : {}
  if (effect.kernel !== undefined) return changedHost(name, effect)
  return { ...(applied.find((one) => one.name === name) ?? changedHost(name, {})), isUnread: true }
}
