import type { PlanReport } from '../../../src/api/activities.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { RolloutBed } from './rollout-bed.ts'

export async function planOf(bed: RolloutBed, spec: RolloutRequest): Promise<PlanReport> {
  return (await bed.startType('planRollout', spec)).result()
}

/** Returns the simulated machines that were stopped, in order. */
export function stopped(bed: RolloutBed): string[] {
  return bed.acts().flatMap((act) => /^stop (.*)/.exec(act)?.[1] ?? [])
}

export async function bootIds(bed: RolloutBed): Promise<string[]> {
  return (await bed.nodes()).map(({ status }) => status.nodeInfo.bootID)
}
