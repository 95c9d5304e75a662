import { ApplicationFailure } from '@temporalio/common'
import { failure } from '../../../api/failures.ts'
import { taskOf } from '../../../core/model/task.ts'
import { changedHost } from '../../../core/tasks/changed-hosts.ts'
import { isRebootUnsure } from '../../../core/tasks/unsure-reboot.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { defineStep } from '../../run/define-step.ts'
import { readHostEffect } from '../../tasks/host-effect.ts'
import { taskCalls } from '../../tasks/task-call.ts'
import { readEffect } from './read-effect.ts'
import { untilEnded } from './until-ended.ts'

/** Waits for the program `apply`. Does not need Kubernetes, because the task may restart the API server. */
export const awaitTask = defineStep<'awaitTask'>(
  {
    does: 'finish the task on',
    refusedAs: 'MachineFailed',
    logAs: 'task',
    events: { failedAs: 'NoderollTaskFailed' },
  },
  async ({ spec, node, token }, step) => {
    const task = taskOf(spec)
    const call = taskCalls(step, task, '')(node)
    const bootId = await untilEnded(step, {
      call,
      run: { program: 'apply', id: token },
      host: node.machineName,
      timeoutSeconds: task.timeoutSeconds,
      sinceSeconds: 0,
      failsAs: 'MachineFailed',
      start: async () => {
        throw failure('MachineFailed', 'the host has no record of the start of apply; check its disk and its journal')
      },
    }).catch(async (error: unknown) => {
      // A program that fails can have installed some packages.
      if (!(error instanceof ApplicationFailure) || error.type !== 'MachineFailed') throw error
      throw failure(error.type, error.message, ...(error.details ?? []), { effect: await readEffect(step, call) })
    })
    const reading = readHostEffect(step, call)
    const signal =
      task.reboot === 'never'
        ? null
        : await capabilityOf(step.connections.machines, 'os').rebootSignal(node.machineId, step.attempt.signal)
    // The node is drained now. A needless reboot costs less than a kernel that stays old.
    const reboots =
      signal !== null && (task.reboot === 'always' || signal.kind === 'yes' || isRebootUnsure(task.name, signal))
    const { waysBack = [], ...effect } = await reading
    const to = signal?.kind === 'yes' ? signal.nextKernel : undefined
    const next = to && effect.kernel && { kernel: { ...effect.kernel, to } }
    const applied = changedHost(node.node ?? node.machineName, { ...effect, ...next, waysBack })
    return { rebootFrom: reboots ? bootId : null, effect, applied }
  },
)
