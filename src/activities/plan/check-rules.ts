import type { EndpointUse } from '../../core/access/endpoints.ts'
import { type Finding, refusal, refusalsFor, warning } from '../../core/findings/finding.ts'
import { hasWayBack } from '../../core/model/change.ts'
import { isMetricGate } from '../../core/model/gate.ts'
import type { SteeringPolicy } from '../../core/model/steering-policy.ts'
import { gateFinding } from '../../core/steering/plan-notes.ts'
import { readGates } from '../steering/read-gates.ts'
import type { SteeringInput } from './check-input.ts'

const NO_UNDO_OF_HOSTS = refusal(
  'noUndoOfHosts',
  'onSoakFailure',
  'onSoakFailure: noderoll cannot undo a release of hosts',
  'write stop, and after a failure roll out the old release',
)

const NO_WAY_BACK = warning(
  'nothingToUndo',
  'onSoakFailure',
  'onSoakFailure: noderoll cannot undo this change, because it knows no earlier settings',
)

export function endpointRefusals({ step, policy }: SteeringInput): Finding[] {
  return refusalsFor('endpointUnusable', step.world.endpoints.check(endpointsIn(policy)))
}

export function checkAutomaticUndo({ policy, facts, works, opened }: SteeringInput): Finding[] {
  if (policy.onSoakFailure !== 'undo') return []
  if (facts.members.some(({ machine }) => machine.host !== undefined)) return [NO_UNDO_OF_HOSTS]
  return works.length > 0 && !opened.some(hasWayBack) ? [NO_WAY_BACK] : []
}

/** Sends each query once. */
export async function planMetricGates(input: SteeringInput): Promise<Finding[]> {
  const { step, policy } = input
  if (endpointRefusals(input).length > 0) return []
  const readings = await readGates(step.world.endpoints, policy.gates.filter(isMetricGate), step.attempt.signal)
  return readings.map((one) =>
    one.isRefused ? refusal('gateInvalid', one.name, one.why, 'Correct this gate') : gateFinding(one),
  )
}

function endpointsIn({ gates, hooks }: SteeringPolicy): EndpointUse[] {
  const ofHooks = (['beforeDrain', 'afterVerify'] as const).flatMap((hook): EndpointUse[] => {
    const name = hooks?.[hook] ?? null
    return name === null ? [] : [{ where: `hooks.${hook}`, name, types: ['webhook'] }]
  })
  const ofGates = gates.flatMap((gate, index): EndpointUse[] =>
    isMetricGate(gate) ? [{ where: `gates.${index}.endpoint`, name: gate.endpoint, types: ['prometheus'] }] : [],
  )
  return [...ofGates, ...ofHooks]
}
