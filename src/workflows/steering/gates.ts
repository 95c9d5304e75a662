import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.js'
import { unknownGate } from '../../core/admission/gate.js'
import { readingsForSoak } from '../../core/admission/object-gate.js'
import { type Gate, isMetricGate, type MetricGate } from '../../core/model/gate.js'
import type { GateReading } from '../../core/model/steering-state.js'
import { readingOf } from '../../core/steering/object-watch.js'
import { sayNames } from '../../core/text/lists.js'
import type { Rollout } from '../rollout.js'
import { step } from '../steps.js'
import { endWaivers, OLDEST_READING_SECONDS, validMs } from './gate-readings.js'
import { readObjectGates } from './object-gates.js'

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
