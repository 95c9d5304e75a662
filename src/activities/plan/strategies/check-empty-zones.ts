import { type Finding, isRefusal } from '../../../core/findings/finding.ts'
import { emptyZoneVerdict, nodesOfSmallGroups } from '../../../core/strategies/replace/empty-zones.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import { READS_AT_ONCE, WorkloadReader } from '../../workloads/workload-reader.ts'
import type { CheckInput } from '../check-input.ts'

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
