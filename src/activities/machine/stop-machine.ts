import { batchNodeName } from '../../core/model/batch.ts'
import { capabilityOf } from '../../ports/machines.ts'
import { mustLoseNoData } from '../data/data-loss.ts'
import { defineStep } from '../run/define-step.ts'
import { normal, warning } from '../run/node-events.ts'

import { isDone } from './last-checks.ts'
import { TakeDown } from './take-down.ts'

/**
 * Stops the machine (CKS-15, CKS-17). Checks before each stop request that the stop is safe. Before the first request,
 * writes the annotation `noderoll.io/acting`, which records that noderoll may have changed the machine.
 *
 * After the stop, this activity does not use Kubernetes, because the API server may run on this machine.
 */
export const stopMachine = defineStep<'stopMachine', 'needsLease'>(
  {
    does: 'stop',
    refusedAs: 'MachineFailed',
    logAs: 'stop',
    events: {
      began: () => normal('NoderollStopping', 'Checking once more that the stop is safe, then stopping the machine'),
      ended: (stopped) => {
        if (stopped.kind === 'notDrained') return warning('NoderollNotDrained', stopped.why)
        return stopped.kind === 'stopped' ? normal('NoderollStopped', 'The machine is off') : null
      },
      failedAs: 'NoderollStopFailed',
    },
  },
  async (input, step) => {
    const { node } = input
    if (node.node === null && (await isDone(step, input))) return { kind: 'alreadyDone' }
    // A machine that is already off gets no safety check, but a reimage still erases its disk.
    if (node.how === 'start' || step.attempt.isFirst) await mustLoseNoData(step, input)
    const takeDown = new TakeDown(input, step)
    let wasSeenOff = false
    return takeDown.run(step, {
      act: 'stop',
      does: `stop ${batchNodeName(node)}`,
      done: ({ power }) => power === 'stopped',
      ready: ({ power }) => power === 'running',
      send: (signal) => {
        const power = capabilityOf(step.connections.machines, 'power')
        return node.strategy === 'powerCycle' && power.powerOff
          ? power.powerOff(node.machineId, signal)
          : power.stop(node.machineId, signal)
      },
      // A machine that is already off or stopping gets no request, but it needs the annotation too.
      seen: async ({ power }, attempt) => {
        if (wasSeenOff || (power !== 'stopped' && power !== 'stopping')) return
        wasSeenOff = true
        await takeDown.markFoundOff({ ...step, attempt })
      },
      isUntouched: () => takeDown.isUntouched,
    })
  },
)
