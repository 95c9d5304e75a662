import { ActivityFailure } from '@temporalio/common'
import type { NodeJob, Undone } from '../../api/activities.js'
import { failedOf } from '../../api/failures.js'
import { batchNodeName } from '../../core/batch.js'
import type { Step } from '../../core/progress.js'
import { SLACK_SECONDS, step } from '../steps.js'
import type { BatchContext } from './batch-context.js'

const STEP_OF_UNDONE: Record<Undone['kind'], Step> = {
  restored: 'putBack',
  quarantined: 'quarantined',
  acted: 'left',
  left: 'left',
}

/**
 * Restores nodes whose machines have not changed (K1). Returns `acted` if a machine may have changed, `left` if
 * noderoll could not restore a node, and otherwise `putBack`.
 */
export async function undo(
  jobs: readonly NodeJob[],
  { spec, rollout, control }: BatchContext,
  begun: 'no' | 'unknown' = 'no',
): Promise<'putBack' | 'left' | 'acted'> {
  const [first] = jobs
  if (first === undefined) return 'putBack'
  const summary = jobs.map(({ node }) => batchNodeName(node)).join(', ')
  const options = { summary, budgetSeconds: begun === 'no' ? undefined : SLACK_SECONDS }
  try {
    const undone = await step('undoNodes', options, { target: spec.target, rollout, token: first.token, jobs })
    for (const job of jobs) {
      const found = undone.find((one) => one.machineId === job.node.machineId)
      control.step(job, STEP_OF_UNDONE[found?.kind ?? 'left'])
    }
    if (undone.some(({ kind }) => kind === 'acted')) return 'acted'
    return undone.some(({ kind }) => kind === 'left') ? 'left' : 'putBack'
  } catch (error) {
    if (!(error instanceof ActivityFailure)) throw error
    // A warning is enough: if the machines are unchanged, the final cleanup of the rollout uncordons these nodes.
    control.warn([failedOf(error, `restoring ${summary}`).message])
    return begun === 'no' ? 'left' : 'acted'
  }
}
