import { ActivityFailure } from '@temporalio/common'
import { CancellationScope } from '@temporalio/workflow'
import type { RolloutId } from '../../api/activities.js'
import { failedOf } from '../../api/failures.js'
import type { RolloutSpec } from '../../core/spec.js'
import { beginUndo } from '../begin.js'
import type { Control } from '../control.js'
import type { BatchFailure, Ending } from '../outcome.js'
import { rollNodes } from '../scheduler.js'

/** Rolls the nodes. If a soak fails and the spec asks for it, rolls them back under the same Lease. */
export async function rollOrUndo(spec: RolloutSpec, id: RolloutId, control: Control): Promise<Ending> {
  const ending = await rollNodes(spec, id, control)
  // The undo may have begun in an earlier run.
  if (control.undoing !== null) return afterUndo(control.undoing.why, ending, control)
  const failures = ending.kind === 'failed' ? ending.failures : []
  const cause = failures.find(({ type }) => type === 'SoakFailed')
  if (cause === undefined || spec.steering?.onSoakFailure !== 'undo') return ending
  const undo = await CancellationScope.nonCancellable(() => beginUndo(spec, id, control, cause.message)).catch(
    (error: unknown) => {
      if (!(error instanceof ActivityFailure)) throw error
      control.warn([`noderoll could not undo the change: ${failedOf(error, 'the start of the undo').message}`])
      return null
    },
  )
  if (undo === null)
    return { kind: 'failed', failures: failures.map((one) => (one === cause ? { ...one, outcome: 'notUndone' } : one)) }
  return rollOrUndo(undo, id, control)
}

function afterUndo(message: string, ofUndo: Ending, { cluster, view, done }: Control): Ending {
  const isWhole = ofUndo.kind === 'done' && done.count > 0 && view.skipped.length === 0
  const outcome = isWhole ? 'undone' : 'notUndone'
  const cause: BatchFailure = { node: cluster, step: 'soak', type: 'SoakFailed', message, outcome }
  return { kind: 'failed', failures: [cause, ...(ofUndo.kind === 'failed' ? ofUndo.failures : [])] }
}
