import type { NodeJob } from '../../api/activities.ts'
import { failedOf } from '../../api/failures.ts'
import { batchNodeName } from '../../core/model/batch.ts'
import type { Machine } from '../../core/model/machine.ts'
import { isInGroups } from '../../core/pools/affinity-groups.ts'
import { isTemporary } from '../../ports/errors.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { warning } from '../run/node-events.ts'
import { ensureMachine, type MachineAct } from './machine-act.ts'
import { changeSettings } from './resize-machine.ts'
import { ensureStarted, startedEvent } from './start-machine.ts'

/**
 * After a failed change, restores the machine's previous offering (VM size) and affinity groups, then starts the
 * machine (K2). Does not shrink a disk that has grown, and does not change a running machine. If the provider refuses
 * the previous settings, starts the machine with the settings that it has.
 */
export const restoreMachine = defineStep<'restoreMachine'>(
  {
    does: 'restore the machine of',
    refusedAs: 'MachineFailed',
    logAs: 'restore',
    events: {
      ended: (restored) => (restored.wasDown ? startedEvent(restored) : null),
      failedAs: 'NoderollRestoreFailed',
    },
  },
  async (job, step) => {
    let wasDown = false
    const settled = await untilSettled(step, job, async ({ power }) => {
      wasDown ||= power !== 'running'
    })
    // An earlier attempt may have restored and started the machine.
    wasDown ||= !step.attempt.isFirst && hasOldSettings(job, settled)
    const restored = await restoreSettings(step, job, settled)
    const started = await ensureStarted(step, job, { isLastWay: true })
    if (started.kind === 'running' || 'notRestored' in restored) return { ...started, wasDown, ...restored }
    // The provider had no capacity to start the machine. If the machine still has the new offering, restore the
    // previous offering and start it again.
    const now = await untilSettled(step, job)
    if (!needsRestore(job, now)) return { ...started, wasDown }
    const again = await restoreSettings(step, job, now)
    const attempt = { ...step.attempt, before: {} }
    return { ...(await ensureStarted({ ...step, attempt }, job, { isLastWay: true })), wasDown, ...again }
  },
)

/** Waits until the provider has finished all operations on the machine, for example a start with the new offering. */
function untilSettled(step: Step, { node }: NodeJob, seen?: MachineAct['seen']): Promise<Machine> {
  return ensureMachine(step, node, {
    act: 'restore',
    does: `restore ${batchNodeName(node)}`,
    seen,
    done: ({ power }) => power === 'running' || power === 'stopped',
    ready: () => false,
    send: async () => null,
  })
}

function hasOldSettings({ node: { was } }: NodeJob, now: Machine): boolean {
  return now.offering === was.offering && isInGroups(now, was.affinityGroups)
}

function needsRestore(job: NodeJob, now: Machine): boolean {
  // The provider keeps no earlier version of a group's model, so noderoll cannot restore the previous settings.
  return job.node.group === undefined && now.power !== 'running' && !hasOldSettings(job, now)
}

/** Restores the settings of a stopped machine. Uses at most half of the time limit, and leaves the rest for the start. */
async function restoreSettings(step: Step, job: NodeJob, now: Machine): Promise<{ readonly notRestored?: string }> {
  if (!needsRestore(job, now)) return {}
  const { offering, affinityGroups } = job.node.was
  const text = `Restoring the previous offering ${offering}, then starting the machine`
  step.tell({ name: job.node.node, uid: job.baseline.uid }, warning('NoderollRestoring', text))
  const attempt = { ...step.attempt, givenSeconds: step.attempt.givenSeconds / 2 }
  try {
    await changeSettings({ ...step, attempt }, job.node, { offering, rootDiskGiB: null, affinityGroups })
    return {}
  } catch (error) {
    attempt.mayStillAct()
    if (isTemporary(error) && attempt.sinceScheduledMs() < attempt.givenSeconds * 500) throw error
    return { notRestored: failedOf(error, 'the provider refused').message }
  }
}
