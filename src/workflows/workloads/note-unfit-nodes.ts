import type { Disturbed } from '../../core/model/workload-state.ts'
import { asStepOf, failureOf } from '../node/step-failed.ts'
import type { Rollout } from '../rollout.ts'
import { step } from '../steps.ts'

/** Returns true if the pods of these workloads cannot start on some changed nodes. The rollout takes those back. */
export async function noteUnfitNodes(
  { display, workloads }: Rollout,
  subject: string,
  pool: string,
  disturbed: readonly Disturbed[],
): Promise<boolean> {
  const input = workloads.recoveryJob({ kind: 'beforeChange', pool }, disturbed)
  const unfit = await asStepOf(subject, 'recovery', step('findUnfitNodes', { summary: subject }, input)).catch(
    (error: unknown) => {
      display.warn([failureOf(error).message])
      return []
    },
  )
  workloads.foundUnfit(unfit)
  return unfit.length > 0
}
