import { type Finding, isRefusal } from '../../../core/findings/finding.js'
import { emptyZoneVerdict, nodesOfSmallGroups } from '../../../core/strategies/replace/empty-zones.js'
import { inParallel } from '../../../ports/in-parallel.js'
import { READS_AT_ONCE, WorkloadReader } from '../../workloads/workload-reader.js'
import type { CheckInput } from '../check-input.js'

export async function emptyZoneRefusals(input: CheckInput): Promise<Finding[]> {
  return input.spec.rollout ? (await verdictOf(input)).filter(isRefusal) : []
}

export async function emptyZoneWarnings(input: CheckInput): Promise<Finding[]> {
  return (await verdictOf(input)).filter((finding) => !isRefusal(finding))
}

async function verdictOf({ step, facts, spec }: CheckInput): Promise<Finding[]> {
  const fleet = { ...facts, groups: facts.record.value.groups }
  const names = nodesOfSmallGroups(fleet).map(({ name }) => name)
  const pods = await inParallel(names, READS_AT_ONCE, new WorkloadReader(step).podsOn)
  return emptyZoneVerdict({ ...fleet, pods: pods.flat() }, spec)
}
