import { NO_STEERING, type SteeringPolicy } from '../../../src/core/model/steering-policy.ts'
import { parseRollout } from '../../../src/spec/parse.ts'
import { sayProblems } from '../../../src/spec/say-problems.ts'

/** Parses these fields of a spec. Throws the problems. */
export function policyOf(fields: object): SteeringPolicy {
  const target = { cluster: 'prod', kubernetes: { context: 'prod' }, machines: { provider: 'simulated' } }
  const parsed = parseRollout({ ...target, rollout: true, ...fields })
  if (!parsed.ok) throw new Error(sayProblems(parsed.problems))
  return parsed.value.steering ?? NO_STEERING
}
