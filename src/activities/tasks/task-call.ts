import type { TaskJob } from '../../api/tasks.ts'
import { isOwn } from '../../core/change/events.ts'
import { hasDedicatedEtcd, runsEtcd } from '../../core/cluster/quorum.ts'
import type { Change } from '../../core/model/change.ts'
import { keyOf } from '../../core/model/machine-key.ts'
import type { ClusterNodes, Member } from '../../core/model/member.ts'
import { type ClusterRecord, isAnothers } from '../../core/model/record.ts'
import { type Task, type TaskHost, taskOf, variablesOf } from '../../core/model/task.ts'
import { progressOf } from '../../core/model/task-progress.ts'
import { PortError } from '../../ports/errors.ts'
import type { TaskCall, TaskFolder } from '../../ports/tasks.ts'
import { sayProblems } from '../../spec/say-problems.ts'
import { leaseLost, type Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

/** Returns a function that describes the task for a host. Throws unless this worker may run the task. */
export function taskCalls({ world }: Step, task: Task, changeId: string): (host: TaskHost) => TaskCall {
  const problems = world.checkTask(task)
  if (problems.length > 0) throw new PortError('refused', sayProblems(problems), { onlyHere: true })
  const { name, hash = '' } = task
  let reading: Promise<TaskFolder> | undefined
  const folder = async (): Promise<TaskFolder> => {
    reading ??= world.readTask(task)
    const found = await reading
    if (found.hash === hash) return found
    const fix = 'give all workers the same files, then start the rollout again'
    throw new PortError('refused', `the files of task ${name} have changed since the start of the rollout; ${fix}`)
  }
  return (host) => ({ machineId: host.machineId, name, hash, folder, variables: variablesOf(task, host, changeId) })
}

export function asTaskHosts(members: readonly Member[], cluster: ClusterNodes): TaskHost[] {
  const isDedicated = hasDedicatedEtcd(cluster)
  const withEtcd = new Set(
    cluster.members.filter((one) => runsEtcd(one, isDedicated)).map(({ machine }) => machine.name),
  )
  return members.map(({ machine: { id, name }, node, pool, type }) => ({
    machineId: id,
    machineName: name,
    node: node?.name ?? null,
    pool,
    type,
    etcdMember: withEtcd.has(name),
  }))
}

/** Reads what the open change knows about the host of this job. */
export async function readCall(step: Step, job: TaskJob): Promise<{ call: TaskCall; progress: string | undefined }> {
  const { value } = await step.connections.records.read(step.attempt.signal)
  const change = ownChange(value, step, job)
  const call = taskCalls(step, taskOf(job.spec), change.sources.id ?? '')(job.node)
  return { call, progress: progressOf(change, job.node.machineId) }
}

export async function writeProgress(step: Step, job: TaskJob, progress: string): Promise<void> {
  await updateRecord(step, (record) => {
    const own = ownChange(record, step, job)
    const due = { ...own.due, [keyOf(job.node.machineId)]: progress }
    return { ...record, changes: (record.changes ?? []).map((one) => (one === own ? { ...own, due } : one)) }
  })
}

function ownChange(record: ClusterRecord, { holder }: Step, { node }: TaskJob): Change {
  if (isAnothers(record, holder)) throw leaseLost(record.rollout)
  const own = record.changes?.find((one) => one.kind === 'task' && one.pool === node.pool && isOwn(one, holder))
  if (own !== undefined) return own
  throw new PortError('refused', 'another client removed the open change from the ConfigMap; start the rollout again')
}
