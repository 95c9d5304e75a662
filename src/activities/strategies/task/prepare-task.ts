import { ApplicationFailure } from '@temporalio/common'
import { failure } from '../../../api/failures.ts'
import { outOfDate } from '../../../core/choice/work.ts'
import { compareNames } from '../../../core/cluster/order.ts'
import { cannotLoseANode } from '../../../core/cluster/quorum.ts'
import type { TaskHost } from '../../../core/model/task.ts'
import { taskOf } from '../../../core/model/task.ts'
import { causesOf, sayCause } from '../../../core/remedies/causes.ts'
import { bounded } from '../../../core/text/lists.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { readFacts } from '../../cluster/facts.ts'
import { defineStep } from '../../run/define-step.ts'
import { asTaskHosts, taskCalls } from '../../tasks/task-call.ts'
import { runningChanges } from '../../workloads/changed-facts.ts'
import { readEarlierEffects } from './read-effect.ts'
import { untilEnded } from './until-ended.ts'

/** Each host downloads packages or images, often from the same server. */
const HOSTS_AT_ONCE = 20

interface Failed {
  readonly host: string
  readonly message: string
}

/** Runs the program `prepare` on all hosts that are due, before the first drain. After a failure, it starts no more. */
export const prepareTask = defineStep<'prepareTask', 'needsLease'>(
  { does: 'prepare the hosts of', refusedAs: 'SettingsRefused' },
  async ({ spec, rollout }, step) => {
    const { attempt } = step
    const task = taskOf(spec)
    const tasks = capabilityOf(step.connections.machines, 'tasks')
    const facts = await readFacts(step, spec.pools, 'recent', 'recent')
    const due = outOfDate({ ...facts, only: spec.only }).filter(
      ({ type }) => type === 'worker' || cannotLoseANode(type, facts) === null,
    )
    const unfinished = new Set(due.filter(({ isBroken }) => isBroken).map(({ machine }) => machine.id))
    const callOf = taskCalls(step, task, runningChanges(facts)[0]?.sources.id ?? '')
    const run = { program: 'prepare', id: rollout.firstRunId } as const
    const failures: Failed[] = []
    const warnings: string[] = []
    const prepare = async (host: TaskHost): Promise<void> => {
      const call = callOf(host)
      const start = async (): Promise<void> => {
        await step.mustHoldLease()
        attempt.mayStillAct()
        await tasks.start(call, run, attempt.signal)
      }
      const times = { timeoutSeconds: task.timeoutSeconds, sinceSeconds: attempt.sinceScheduledMs() / 1000 }
      await untilEnded(step, { call, run, start, ...times, host: host.machineName, failsAs: 'SettingsRefused' })
    }
    await inParallel(asTaskHosts(due, facts), HOSTS_AT_ONCE, async (host) => {
      if (failures.length > 0) return
      await prepare(host).catch((error: unknown) => {
        if (!(error instanceof ApplicationFailure) || error.type !== 'SettingsRefused') throw error
        // The damage of an unfinished `apply` can be the cause, and only `apply` repairs it.
        if (unfinished.has(host.machineId)) warnings.push(error.message)
        else failures.push({ host: host.machineName, message: error.message })
      })
    })
    if (failures.length > 0)
      throw failure('SettingsRefused', `${sayOnce(failures, spec.target.cluster)}. No node was drained`)
    const earlier = await readEarlierEffects(step, facts, callOf)
    return { warnings: bounded(warnings), ...(earlier.length > 0 && { earlier }) }
  },
)

/** A broken repository fails on all hosts in the same way. */
function sayOnce(failures: readonly Failed[], cluster: string): string {
  const failed = failures.map(({ host, message }) => ({ node: host, reason: message }))
  failed.sort((a, b) => compareNames(a.node, b.node))
  return causesOf(failed, cluster).map(sayCause).join('; ')
}
