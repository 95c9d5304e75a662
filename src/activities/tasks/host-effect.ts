import { log } from '@temporalio/activity'
import type { HostEffect } from '../../core/tasks/changed-hosts.ts'
import { answerWithin } from '../../ports/deadline.ts'
import { capabilityOf } from '../../ports/machines.ts'
import type { TaskCall, TaskEnd } from '../../ports/tasks.ts'
import type { Step } from '../run/define-step.ts'

const READ_MS = 25_000

/** No decision needs the answer. So after an error, the effect is unknown, and the rollout continues. */
export async function readHostEffect(
  { connections, attempt }: Step,
  call: TaskCall,
  end?: TaskEnd,
  withinMs = READ_MS,
): Promise<HostEffect> {
  const tasks = capabilityOf(connections.machines, 'tasks')
  return answerWithin(Math.min(withinMs, READ_MS), attempt.signal, (signal) => tasks.effectOf(call, end, signal)).catch(
    (error: Error) => {
      log.warn('Could not read what the task has changed', { machine: call.machineId, reason: error.message })
      return {}
    },
  )
}
