import { gateReferences } from '../../core/access/access.ts'
import { unknownGate } from '../../core/admission/gate.ts'
import type { ObjectGate } from '../../core/model/gate.ts'
import { judgeObjects } from '../../core/steering/object-reading.ts'
import { sayNames } from '../../core/text/lists.ts'
import { PortError } from '../../ports/errors.ts'
import { sayProblems } from '../../spec/say-problems.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import type { TriedGate } from './read-gates.ts'

export const readObjectGates = defineStep<'readObjectGates'>(
  { does: 'read the gates of', refusedAs: 'GateFailed' },
  async ({ gates }, step) => {
    const readings = await tryObjectGates(step, gates)
    const last = readings.findLast(({ verdict }) => verdict === 'fail')
    const cordoned = last === undefined ? [] : await cordonedNodes(step)
    // A cordoned node can keep a gate false for ever.
    const hint = cordoned.length === 0 ? '' : ` (cordoned: ${sayNames(cordoned)})`
    return readings.map((one) => (one === last ? { ...one, why: `${one.why}${hint}` } : one))
  },
)

/** Reads one gate after the other, so that the other steps of this worker get their turns. */
export async function tryObjectGates(step: Step, gates: readonly ObjectGate[]): Promise<TriedGate[]> {
  const readings: TriedGate[] = []
  for (const gate of gates) readings.push(await tryGate(step, gate))
  return readings
}

async function tryGate({ world, connections, attempt }: Step, gate: ObjectGate): Promise<TriedGate> {
  const problems = world.checkGateResources(gateReferences([gate]))
  if (problems.length > 0) return { ...unknownGate(gate, sayProblems(problems)), isRefused: true }
  try {
    return judgeObjects(gate, await connections.objects.test(gate, attempt.signal))
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return { ...unknownGate(gate, error.message), isRefused: error.kind === 'refused' }
  }
}

async function cordonedNodes({ connections, attempt }: Step): Promise<string[]> {
  const nodes = await connections.cluster.recentNodes(attempt.signal)
  return nodes.flatMap(({ name, unschedulable }) => (unschedulable ? name : []))
}
