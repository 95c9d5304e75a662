import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.ts'
import type { Choice } from '../../api/workloads.ts'
import { unknownGate } from '../../core/admission/gate.ts'
import { isObjectGate, type ObjectGate } from '../../core/model/gate.ts'
import type { ObjectWatch } from '../../core/model/steering-state.ts'
import { readingOf, watchOf } from '../../core/steering/object-watch.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { Rollout } from '../rollout.ts'
import { step } from '../steps.ts'
import { endWaivers, OLDEST_READING_SECONDS, validMs } from './gate-readings.ts'

/** Tells the gates on objects what the scheduler wants to do next. */
export function noteChoice({ change, steering }: Rollout, choice: Choice): void {
  const { settling } = change.known
  const isDisturbed = watchOf(steering.state).isDisturbed || settling !== null
  // After a rollout has settled a change, its next node or its end waits anyway.
  const endWaits = settling === null ? isDisturbed : settling.gates.some(isObjectGate)
  let next: ObjectWatch['next'] = 'other'
  if (choice.kind === 'done' && endWaits) next = 'end'
  if (choice.kind === 'batch' && choice.batch.recovery && !choice.batch.again) next = 'recovery'
  steering.expectOfObjects({ isDisturbed, next })
}

export function areObjectsDue({ steering: { state }, gates }: Rollout): boolean {
  const isUnread = (gate: ObjectGate): boolean => readingOf(state, gate) === undefined
  return Date.now() >= watchOf(state).dueMs || gates.filter(isObjectGate).some(isUnread)
}

/** Nodes that ask at the same time share one reading, so the cancellation of one node must not interrupt it. */
export async function readObjectGates(rollout: Rollout): Promise<void> {
  const gates = rollout.gates.filter(isObjectGate)
  if (gates.length === 0) return
  await rollout.shareObjectReading(() => CancellationScope.nonCancellable(() => read(rollout, gates)))
}

async function read(rollout: Rollout, gates: readonly ObjectGate[]): Promise<void> {
  const { steering, spec } = rollout
  const beganMs = Date.now()
  const options = { summary: sayNames(gates.map(({ name }) => name)), budgetSeconds: OLDEST_READING_SECONDS }
  const found = await step('readObjectGates', options, { target: spec.target, gates }).catch((error: unknown) =>
    gates.map((gate) => unknownGate(gate, failedOf(error, 'the read of its objects').message)),
  )
  const times = { beganMs, endedMs: Date.now(), validMs: validMs(rollout) }
  steering.objectsRead(gates, found, times)
  endWaivers(rollout, found)
}
