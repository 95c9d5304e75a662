import { activityInfo } from '@temporalio/activity'
import type { GoalFacts } from '../../core/goals/goal.ts'
import { assessJob } from '../../core/goals/job.ts'
import { wrongHosts } from '../../core/hosts/host-problems.ts'
import { asWholeHosts } from '../../core/hosts/whole-hosts.ts'
import { parseHolder } from '../../core/model/holder.ts'
import type { PooledMachine } from '../../core/model/member.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { isIncluded } from '../../core/model/spec.ts'
import type { HostAnswer, TaskFacts, TaskHost } from '../../core/model/task.ts'
import { idForSecondCheck } from '../../core/tasks/round.ts'
import { isTemporary, PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { capabilityOf, HOSTS_AT_ONCE, type Machines } from '../../ports/machines.ts'
import type { Step } from '../run/define-step.ts'
import { pause } from '../run/wait.ts'
import { readApiVersions } from './api-versions.ts'
import { asTaskHosts, taskCalls } from './task-call.ts'

const MOST_TRIES = 3
const RETRY_MS = 1_000
/** Plans can run while a rollout begins. */
const REMEMBERED_RUNS = 4

/** A check can take minutes, and several steps need it. So each plan and each rollout asks a host once. */
const remembered = new WeakMap<Machines, Map<string, Map<string, HostAnswer>>>()

/** Runs the program `check` on the selected hosts. Returns nothing unless a task is about to begin. */
export async function readTaskFacts(
  step: Step,
  facts: GoalFacts<PooledMachine> & { readonly nodes: readonly NodeRecord[] },
): Promise<{ task?: TaskFacts }> {
  const { spec, attempt, connections } = step
  const { limit: _, ...job } = spec?.job ?? {}
  const { task } = job
  if (task === undefined || job.hasBegun || connections.machines.tasks === undefined) return {}
  const tasks = capabilityOf(connections.machines, 'tasks')
  const cluster = assessJob(facts, { ...spec, job })
  // noderoll refuses this rollout, and must run nothing on a host of another cluster.
  if (wrongHosts({ ...facts, ...cluster }).length > 0) return {}
  const readable = cluster.members.filter(
    (one) => isIncluded(spec?.only, one) && one.machine.host?.bootId !== undefined,
  )
  const { leads } = asWholeHosts(cluster)
  const leaders = readable.filter(({ machine }) => leads(machine))
  // A task can tie its answer to the id of the change. It would then miss what has become due since.
  const callOf = taskCalls(step, task, '')
  const known = answersOf(step)
  const ask = async (host: TaskHost): Promise<HostAnswer> => {
    const afresh = await tasks.check(callOf(host), attempt.signal)
    const member = leaders.find(({ machine }) => machine.id === host.machineId)
    const id = member && idForSecondCheck(facts, job, member, afresh)
    const answer = id ? await tasks.check(taskCalls(step, task, id)(host), attempt.signal) : afresh
    if (task.reboot === 'never') return answer
    return {
      ...answer,
      reboot: await capabilityOf(connections.machines, 'os').rebootSignal(host.machineId, attempt.signal),
    }
  }
  const answers = await inParallel(asTaskHosts(leaders, cluster), HOSTS_AT_ONCE, async (host) => {
    const answer = known.get(host.machineName) ?? (await withRetries(step, () => ask(host)).catch(asUnknown))
    if (answer.kind !== 'unknown') known.set(host.machineName, answer)
    return [host.machineName, answer] as const
  })
  const apiServers =
    task.kubernetesVersion === null ? { own: new Map(), any: null } : await readApiVersions(step, cluster)
  return { task: { answers: new Map(answers), apiServers } }
}

function answersOf({ connections: { machines }, holder }: Step): Map<string, HostAnswer> {
  // A plan has no holder.
  const run = parseHolder(holder)?.firstRunId ?? activityInfo().workflowExecution?.runId
  if (run === undefined) return new Map()
  const runs = [...(remembered.get(machines) ?? [])]
  const answers = runs.find(([id]) => id === run)?.[1] ?? new Map<string, HostAnswer>()
  const others = runs.filter(([id]) => id !== run).slice(1 - REMEMBERED_RUNS)
  remembered.set(machines, new Map([...others, [run, answers]]))
  return answers
}

/** A failed attempt of the whole step would also end the checks that are running on other hosts. */
async function withRetries({ attempt }: Step, ask: () => Promise<HostAnswer>): Promise<HostAnswer> {
  for (let tries = 1; ; tries++) {
    try {
      return await ask()
    } catch (error) {
      if (!isTemporary(error) || tries === MOST_TRIES) throw error
      await pause(tries * RETRY_MS, attempt.signal)
    }
  }
}

/** Temporal repeats the step after a temporary error. A refusal belongs into the plan. */
function asUnknown(error: unknown): HostAnswer {
  if (!(error instanceof PortError) || error.kind !== 'refused') throw error
  return { kind: 'unknown', why: error.message }
}
