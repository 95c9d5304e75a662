import { isOutOfDate } from '../../../core/model/member.js'
import { isRolled, type RolloutSpec } from '../../../core/spec.js'
import { mayChangeZone, zonalProblems } from '../../../core/strategies/replace/zonal-volumes.js'
import type { ClusterFacts } from '../../cluster/facts.js'
import { sayProblem } from '../../cluster/this-cluster.js'
import type { Step } from '../../run/define-step.js'

/** Returns why noderoll refuses to replace machines whose volumes may not work on the new machines (VMSS-12). */
export async function zoneRefusals(
  { connections: { cluster }, attempt: { signal } }: Step,
  { rollout, only }: Pick<RolloutSpec, 'rollout' | 'only'>,
  { pools, members }: Pick<ClusterFacts, 'pools' | 'members'>,
): Promise<string[]> {
  const changing = pools.filter(({ name }) => {
    const isChanging = members.some((member) => member.pool === name && isOutOfDate(member))
    return rollout && isRolled(only, name) && isChanging
  })
  const moving = mayChangeZone(members).filter(({ pool }) => changing.some(({ name }) => name === pool))
  if (moving.length === 0) return []
  const kept = cluster.keepVolumeAttachments(() => undefined)
  try {
    return zonalProblems(moving, await kept.current(signal), await cluster.volumes(signal)).map(sayProblem)
  } finally {
    kept.close()
  }
}
