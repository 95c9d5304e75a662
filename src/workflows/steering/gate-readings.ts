import type { GateReading } from '../../core/model/steering-state.ts'
import type { Rollout } from '../rollout.ts'

/** No node begins with an older reading of the gates. */
export const OLDEST_READING_SECONDS = 60

export function validMs({ policy }: Rollout): number {
  return Math.min(policy.checkSeconds, OLDEST_READING_SECONDS) * 1000
}

/** A gate whose failure a person has accepted counts again after its first good reading. */
export function endWaivers({ change, steering }: Rollout, readings: readonly GateReading[]): void {
  const { waivedGates } = steering.state
  const names = readings.flatMap(({ name, verdict }) => (verdict === 'pass' && waivedGates.includes(name) ? name : []))
  if (names.length === 0) return
  change.apply({ kind: 'gatesPassed', names })
}
