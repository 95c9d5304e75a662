import { batchNodeName } from '../../../core/batch.js'
import { isNotAccepted } from '../../../ports/errors.js'
import { rebootable } from '../../../ports/rebootable-machines.js'
import { admissionCheck } from '../../machine/ask-admission.js'
import { ensureMachine } from '../../machine/machine-act.js'
import { markActing, mustHaveTime, safetyCheck, takeBackActing, whyNotStopped } from '../../machine/stop-machine.js'
import { normal, warning } from '../../node/node-events.js'
import { defineStep } from '../../run/define-step.js'

/** Reboots a host after the same checks as a stop. Waits until it has a new boot id, and its services run. */
export const rebootHost = defineStep<'rebootHost', 'needsLease'>(
  {
    does: 'reboot',
    refusedAs: 'MachineFailed',
    logAs: 'reboot',
    events: {
      began: () => normal('NoderollRebooting', 'Checking once more that the reboot is safe, then rebooting the host'),
      ended: (end) => (end.kind === 'notDrained' ? warning('NoderollNotDrained', end.why) : null),
      failedAs: 'NoderollRebootFailed',
    },
  },
  async (input, step) => {
    const { node, spec } = input
    const { oldBoot = '' } = node.wants
    const check = safetyCheck(input)
    const askAdmission = admissionCheck(input)
    let isFirstRequest = false
    let isSent = step.attempt.before.act === 'reboot'
    try {
      await ensureMachine(step, node, {
        act: 'reboot',
        does: `reboot ${batchNodeName(node)}`,
        done: ({ host }) => (host?.bootId ?? oldBoot) !== oldBoot,
        ready: ({ power }) => power === 'running' && !isSent,
        before: async (attempt) => {
          const now = { ...step, attempt }
          const seen = await check(now)
          if ('why' in seen) return seen.why
          const unknown = await askAdmission(attempt)
          if (unknown.length > 0) return unknown
          mustHaveTime(input, attempt)
          isFirstRequest = await markActing(now, input, seen.done, true)
          return []
        },
        send: async (signal) => {
          await rebootable(step.connections.machines).reboot(node.machineId, oldBoot, signal)
          isSent = true
          return null
        },
        withinSeconds: spec.limits.machineSeconds,
      })
    } catch (error) {
      if (isFirstRequest && !isSent && isNotAccepted(error)) await takeBackActing(step, input)
      return whyNotStopped(error)
    }
    return { kind: 'stopped' }
  },
)
