import { gateReferences } from '../../core/access/access.ts'
import { type Finding, note, refusal, refusalsFor, warning } from '../../core/findings/finding.ts'
import { isObjectGate, settleSecondsOf } from '../../core/model/gate.ts'
import type { PoolWork } from '../../core/steering/estimate.ts'
import { gateFinding } from '../../core/steering/plan-notes.ts'
import { sayNames } from '../../core/text/lists.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import { tryObjectGates } from '../steering/read-object-gates.ts'
import type { SteeringInput } from './check-input.ts'

/** Reads each gate on objects once. */
export async function planObjectGates({ step, spec, policy, works }: SteeringInput): Promise<Finding[]> {
  const gates = policy.gates.filter(isObjectGate)
  const refusals = refusalsFor('gateNotAllowed', step.world.checkGateResources(gateReferences(gates)))
  if (gates.length === 0 || refusals.length > 0) return refusals
  const readings = (await tryObjectGates(step, gates)).map((reading) => {
    const { name, why, verdict, isRefused } = reading
    if (isRefused) return refusal('gateInvalid', name, why)
    const isIgnored = spec.job?.undo && verdict !== 'pass'
    return isIgnored
      ? warning('gateIgnored', name, `${why}. The undo ignores this gate until it is true`)
      : gateFinding(reading)
  })
  const names = sayNames(gates.map(({ name }) => name))
  const wait = `after each node, noderoll waits at least ${sayTimeSpan(settleSecondsOf(gates))} for ${names}`
  return [
    ...readings,
    ...(works.length > 0 ? [note('gateSettles', names, wait)] : []),
    ...works.flatMap((work) => whyTooMany(work, names)),
  ]
}

function whyTooMany({ pool, nodes, atOnce }: PoolWork, names: string): Finding[] {
  const count = Math.min(nodes, atOnce)
  if (count <= 1) return []
  return [
    warning(
      'severalNodesPerGate',
      pool,
      `pool ${pool} changes up to ${count} nodes at a time, without a wait for ${names} between them`,
      'If they can hold all replicas of some data, lower maxUnavailable and maxSurge',
    ),
  ]
}
