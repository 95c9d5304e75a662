import type { WorkflowHandle } from '@temporalio/client'
import { onTestFailed } from 'vitest'
import { stepsOf } from '../rollout/batch-history.ts'
import { endOf } from '../rollout/rollout-end.ts'

const SHOWN = 3

/** If a test fails, adds the error and the longest activities of this workflow. An assertion often omits them. */
export function explainFailure(handle: WorkflowHandle): void {
  onTestFailed(async () => {
    const steps = (await stepsOf(handle)).sort((a, b) => b.seconds - a.seconds).slice(0, SHOWN)
    const texts = steps.map(
      ({ name, seconds, hasEnded }) => `${name} ${seconds.toFixed(1)} s${hasEnded ? '' : ' (not ended)'}`,
    )
    const end = (await handle.describe()).status.name === 'FAILED' ? await endOf(handle) : null
    const cause = end?.kind === 'failed' ? `${end.message}; ` : ''
    throw new Error(`${cause}the longest steps of ${handle.workflowId}: ${texts.join(', ') || 'none'}`)
  })
}
