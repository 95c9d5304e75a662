import type { RolloutActivities, Stopped } from '../../../api/activities.ts'
import { failure } from '../../../api/failures.ts'
import { isBeingDeleted } from '../../../core/model/machine.ts'
import { withoutRemoval, withRemoval } from '../../../core/strategies/replace/group-record.ts'
import { sayReasons } from '../../../core/text/lists.ts'
import { capabilityOf, type Operation } from '../../../ports/machines.ts'
import { mustLoseNoData } from '../../data/data-loss.ts'
import { mustBeEmpty, mustBeOnlyOperation } from '../../machine/last-checks.ts'
import { TakeDown, whyNotStopped } from '../../machine/take-down.ts'
import { hasJoined, myNode } from '../../node/my-node.ts'
import { defineStep, type LeaseStep } from '../../run/define-step.ts'
import { normal, warning } from '../../run/node-events.ts'
import { waitFor } from '../../run/wait.ts'
import { adjustGroup, changeGroup } from './adjust-group.ts'
import { checkSpare } from './check-spare.ts'

type RemoveInput = Parameters<RolloutActivities['removeMachine']>[0]

/** Maximum number of requests if the provider accepts each request, but the machine still exists. */
const MOST_SENDS = 2

/**
 * Deletes a drained machine (VMSS-06), and waits until it no longer exists. Its Node can stay for minutes (VMSS-13).
 * Checks right before the request that the node is still cordoned and empty, and that its spare is still healthy.
 */
export const removeMachine = defineStep<'removeMachine', 'needsLease'>(
  {
    does: 'delete the machine of',
    refusedAs: 'MachineFailed',
    events: {
      began: () => normal('NoderollDeleting', 'Checking once more that the node is empty, then deleting the machine'),
      ended: (stopped) => (stopped.kind === 'notDrained' ? warning('NoderollNotDrained', stopped.why) : null),
      failedAs: 'NoderollDeleteFailed',
    },
  },
  async (input, step) => {
    const seconds = input.spec.limits.machineSeconds
    const takeDown = new TakeDown(input, step)
    let sent = 0
    let operation: Operation = null
    return waitFor<Stopped>(step.attempt, {
      limit: {
        seconds,
        fail: (why) =>
          failure(
            sent > 0 ? 'OutcomeUnknown' : 'MachineFailed',
            `the deletion did not end within ${seconds} s (machineTimeout): ${sayReasons(why)}`,
          ),
      },
      look: async () => {
        const { machines } = step.connections
        const state = operation === null ? null : await machines.operation(operation, step.attempt.signal)
        if (state?.kind === 'running') return { why: [`the provider is deleting machine ${input.node.machineName}`] }
        const machine = await machines.get(input.node.machineId, step.attempt.signal)
        if (machine === null) return { done: { kind: 'stopped' } }
        const reason = state !== null && 'why' in state ? `: ${state.why}` : ''
        if (isBeingDeleted(machine) || (machine.operation !== null && (sent > 0 || (await isBegun(input, step)))))
          return { why: [`the provider is deleting machine ${machine.name}`] }
        if (sent === MOST_SENDS)
          throw failure(
            'MachineFailed',
            `the provider accepted ${sent} requests to delete machine ${machine.name}, but the machine still exists${reason}`,
          )
        const notYet = await whyNotRecorded(input, step)
        if (notYet !== null) return { why: [notYet] }
        const refusals = await takeDown.askProvider(step, machine)
        if (refusals.length > 0) return { why: refusals }
        const why = input.spare === undefined ? [] : await checkSpare(step, input.spare)
        why.push(...(await takeDown.ask(step)))
        if (why.length > 0) return { why }
        operation = await remove(input, step, takeDown)
        sent++
        return { why: [`the request to delete machine ${machine.name} was sent`], atOnce: true }
      },
    }).catch(whyNotStopped)
  },
)

/**
 * Records the current capacity before the deletion changes it. Otherwise, noderoll could not distinguish the deletion
 * from a change by another client. Returns null if the capacity is recorded. Otherwise returns the reason to wait.
 */
async function whyNotRecorded({ node }: RemoveInput, step: LeaseStep): Promise<string | null> {
  const { group = '' } = node
  const adjusted = await adjustGroup(step, group, [node], 0)
  if (adjusted.kind === 'enough') return null
  const { value } = await step.connections.records.read(step.attempt.signal)
  return adjusted.kind === 'wait' && value.groups?.[group] !== undefined ? null : adjusted.why
}

/** True if an earlier attempt has recorded the deletion. The provider may already be deleting the machine. */
async function isBegun({ node: { group = '', machineId } }: RemoveInput, step: LeaseStep): Promise<boolean> {
  const { value } = await step.connections.records.read(step.attempt.signal)
  return value.groups?.[group]?.removing.includes(machineId) ?? false
}

async function remove(input: RemoveInput, step: LeaseStep, takeDown: TakeDown): Promise<Operation> {
  const { machineId, group = '' } = input.node
  const { connections, attempt } = step
  await mustBeOnlyOperation(step)
  const found = await myNode(step, input)
  if (found !== null) await mustBeEmpty(step, input, found)
  else if (await hasJoined(step, input.node))
    throw failure(
      'NodeChanged',
      'its node joined the cluster after the batch was planned, and is not drained. Start the rollout again',
    )
  await mustLoseNoData(step, input)
  await takeDown.mark(step, found)
  await changeGroup(step, group, (record) => withRemoval(record, machineId))
  attempt.mayStillAct()
  try {
    return await takeDown.send(() => capabilityOf(connections.machines, 'groups').remove(machineId, attempt.signal))
  } catch (error) {
    if (takeDown.isUntouched) await changeGroup(step, group, (record) => withoutRemoval(record, machineId))
    await takeDown.takeBack(step)
    throw error
  }
}
