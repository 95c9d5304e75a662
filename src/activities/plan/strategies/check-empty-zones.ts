import { type Finding, isRefusal } from '../../../core/findings/finding.js'
import { emptyZoneVerdict } from '../../../core/strategies/replace/empty-zones.js'
import type { CheckInput } from '../check-input.js'

export function emptyZoneRefusals(input: CheckInput): Finding[] {
  return input.spec.rollout ? verdictOf(input).filter(isRefusal) : []
}

export function emptyZoneWarnings(input: CheckInput): Finding[] {
  return verdictOf(input).filter((finding) => !isRefusal(finding))
}

function verdictOf({ facts, spec }: CheckInput): Finding[] {
  return emptyZoneVerdict({ ...facts, groups: facts.record.value.groups }, spec)
}
