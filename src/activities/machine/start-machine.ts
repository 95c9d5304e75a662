import type { NodeJob, Started } from '../../api/activities.ts'
import { batchNodeName } from '../../core/model/batch.ts'
import { PortError } from '../../ports/errors.ts'
import { capabilityOf } from '../../ports/machines.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { type NodeEvent, normal, warning } from '../run/node-events.ts'
import { ensureMachine, type MachineAct } from './machine-act.ts'

const START = 'start'

/** Starts a stopped machine. Works while the API server is down. */
export const startMachine = defineStep<'startMachine'>(
  {
    does: 'start',
    refusedAs: 'MachineFailed',
    logAs: 'start',
    events: { ended: startedEvent, failedAs: 'NoderollStartFailed' },
  },
  (job, step) => ensureStarted(step, job),
)

export function startedEvent(started: Started): NodeEvent {
  return started.kind === 'running'
    ? normal('NoderollStarted', 'The machine is running. Waiting until the node is Ready')
    : warning('NoderollNoCapacity', started.why)
}

export function ensureStarted(
  step: Step,
  { node }: NodeJob,
  how: Pick<MachineAct, 'isLastWay'> = {},
): Promise<Started> {
  const started = ensureMachine(step, node, {
    ...how,
    act: START,
    does: `start ${batchNodeName(node)}`,
    done: ({ power }) => power === 'running',
    ready: ({ power }) => power === 'stopped',
    send: (signal) => capabilityOf(step.connections.machines, 'power').start(node.machineId, signal),
  })
  return unlessNoCapacity(started)
}

/** Waits until the machine has changed. If the provider has no capacity for the change, returns the reason. */
async function unlessNoCapacity(change: Promise<unknown>): Promise<Started> {
  try {
    await change
    return { kind: 'running' }
  } catch (error) {
    if (!(error instanceof PortError) || error.kind !== 'capacity') throw error
    return { kind: 'noCapacity', why: error.message }
  }
}
