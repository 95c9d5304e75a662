import { batchNodeName } from '../../../core/model/batch.ts'
import { sayRebooting } from '../../../core/monitoring/restart-waits.ts'
import { capabilityOf } from '../../../ports/machines.ts'
import { TakeDown } from '../../machine/take-down.ts'
import { defineStep } from '../../run/define-step.ts'
import { normal, warning } from '../../run/node-events.ts'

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
    const { node } = input
    const { oldBoot = '' } = node.wants
    let isSent = step.attempt.before.act === 'reboot'
    return new TakeDown(input, step).run(step, {
      act: 'reboot',
      does: `reboot ${batchNodeName(node)}`,
      done: ({ host }) => (host?.bootId ?? oldBoot) !== oldBoot,
      whileRunning: `host ${batchNodeName(node)} still has its old boot id`,
      whileUnknown: (machine) => (isSent ? sayRebooting(machine, step.attempt.sinceScheduledMs()) : null),
      ready: ({ power }) => power === 'running' && !isSent,
      send: async (signal) => {
        await capabilityOf(step.connections.machines, 'os').reboot(node.machineId, oldBoot, signal)
        isSent = true
        return null
      },
    })
  },
)
