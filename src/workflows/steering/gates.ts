import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.ts'
import { unknownGate } from '../../core/admission/gate.ts'
import { readingsForSoak } from '../../core/admission/object-gate.ts'
import { type Gate, isMetricGate, type MetricGate } from '../../core/model/gate.ts'
import type { GateReading } from '../../core/model/steering-state.ts'
import { readingOf } from '../../core/steering/object-watch.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { Rollout } from '../rollout.ts'
import { step } from '../steps.ts'
import { endWaivers, OLDEST_READING_SECONDS, validMs } from './gate-readings.ts'
import { readObjectGates } from './object-gates.ts'

/** Reads both kinds of gates for one check of a soak. */
export async function readGates(rollout: Rollout): Promise<readonly GateReading[]> {
  const [ofMetrics] = await Promise.all([readMetricGates(rollout), readObjectGates(rollout)])
  return [...ofMetrics, ...readingsForSoak(rollout.objectGates, rollout.steering.state)]
}

/** Returns the gates whose latest reading did not pass. */
export function openGates(rollout: Rollout): Gate[] {
  const steering = rollout.steering.state
  const isOpen = ({ name }: Gate): boolean => steering.gates.some((one) => one.name === name && one.verdict !== 'pass')
  const ofObjects = rollout.objectGates.filter((gate) => readingOf(steering, gate)?.passes === false)
  return [...metricGates(rollout).filter(isOpen), ...ofObjects]
}

function metricGates({ gates, isRepairing }: Rollout): MetricGate[] {
  return isRepairing ? [] : gates.filter(isMetricGate)
}

/** Nodes that ask at the same time share one reading, so the cancellation of one node must not interrupt it. */
export async function readMetricGates(rollout: Rollout): Promise<readonly GateReading[]> {
  const { steering } = rollout
  const gates = metricGates(rollout)
  if (gates.length === 0) {
    steering.gatesRead([])
    return []
  }
  const options = { summary: sayNames(gates.map(({ name }) => name)), budgetSeconds: OLDEST_READING_SECONDS }
  const all = await rollout.shareGateReading(() =>
    CancellationScope.nonCancellable(() => step('readGates', options, { gates })).catch((error: unknown) =>
      gates.map((gate) => unknownGate(gate, failedOf(error, 'its query').message)),
    ),
  )
  endWaivers(rollout, all)
  const readings = all.filter(({ name }) => !steering.state.waivedGates.includes(name))
  steering.gatesRead(readings, Date.now() + validMs(rollout))
  return readings
}
