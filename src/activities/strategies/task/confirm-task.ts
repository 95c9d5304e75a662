import { failure } from '../../../api/failures.ts'
import type { TaskJob } from '../../../api/tasks.ts'
import { sayRebootInVain } from '../../../core/hosts/reboot-in-vain.ts'
import { taskOf } from '../../../core/model/task.ts'
import { DONE, kubeletBefore } from '../../../core/model/task-progress.ts'
import type { Effect } from '../../../core/tasks/effect.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import type { TaskCall } from '../../../ports/tasks.ts'
import { defineStep, type Step } from '../../run/define-step.ts'
import { readCall, writeProgress } from '../../tasks/task-call.ts'
import { readEffect } from './read-effect.ts'

export const confirmTask = defineStep<'confirmTask'>(
  { does: 'confirm the task on', refusedAs: 'VerifyFailed', events: { failedAs: 'NoderollTaskFailed' } },
  async (input, step) => {
    const { machines } = step.connections
    const { signal } = step.attempt
    const { name, reboot } = taskOf(input.spec)
    const { call, progress } = await readCall(step, input)
    if (progress === DONE) return { lacks: null, effect: await finalEffect(step, input, call) }
    await mustKeepKubelet(step, input, kubeletBefore(progress))
    const { kind, why } = await capabilityOf(machines, 'tasks').check(call, signal)
    if (kind === 'unknown') throw failure('VerifyFailed', why)
    if (kind !== 'current') return { lacks: `apply of task ${name} succeeded, but check then said "${kind}: ${why}"` }
    // Otherwise, each later rollout would reboot all hosts in vain.
    const asked = reboot === 'never' ? null : await capabilityOf(machines, 'os').rebootSignal(call.machineId, signal)
    if (asked?.kind === 'yes') return { lacks: sayRebootInVain(asked.why) }
    await writeProgress(step, input, DONE)
    return { lacks: null, effect: await finalEffect(step, input, call) }
  },
)

/** Leaves out the packages, because the history has them already. */
async function finalEffect(step: Step, { baseline }: TaskJob, call: TaskCall): Promise<Effect> {
  const { kernel, rebooted = false } = await readEffect(step, call, baseline)
  return kernel === undefined ? {} : { kernel, rebooted }
}

async function mustKeepKubelet({ connections, attempt }: Step, job: TaskJob, before: string | null): Promise<void> {
  const { name, kubernetesVersion } = taskOf(job.spec)
  if (kubernetesVersion !== null || before === null || job.node.node === null) return
  const now = (await connections.cluster.node(job.node.node, attempt.signal))?.kubeletVersion ?? before
  if (now === before) return
  const fix = `Install ${before} again and hold its packages, or set task.kubernetesVersion`
  throw failure('VerifyFailed', `task ${name} changed the kubelet from ${before} to ${now}. ${fix}`)
}
