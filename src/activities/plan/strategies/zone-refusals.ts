import { type Finding, refusalsFor } from '../../../core/findings/finding.ts'
import { isOutOfDate } from '../../../core/model/member.ts'
import { isRolled } from '../../../core/model/spec.ts'
import { mayChangeZone, zonalProblems } from '../../../core/strategies/replace/zonal-volumes.ts'
import type { CheckInput } from '../check-input.ts'

/** Returns why noderoll refuses to replace machines whose volumes may not work on the new machines (VMSS-12). */
export async function zoneRefusals({
  step,
  spec: { rollout, only },
  facts: { pools, members },
}: CheckInput): Promise<Finding[]> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const changing = pools.filter(({ name }) => {
    const isChanging = members.some((member) => member.pool === name && isOutOfDate(member))
    return rollout && isRolled(only, name) && isChanging
  })
  const moving = mayChangeZone(members).filter(({ pool }) => changing.some(({ name }) => name === pool))
  if (moving.length === 0) return []
  const kept = cluster.keepVolumeAttachments(() => undefined)
  try {
    return refusalsFor('zonalVolumes', zonalProblems(moving, await kept.current(signal), await cluster.volumes(signal)))
  } finally {
    kept.close()
  }
}
