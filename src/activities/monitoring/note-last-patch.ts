import type { ReleaseInput } from '../../api/activities.js'
import { isWholePatch } from '../../core/tasks/whole-patch.js'
import { PortError } from '../../ports/errors.js'
import type { Step } from '../run/define-step.js'

/** Stores the time of a successful patch. A failure returns only a warning, because the nodes are done. */
export async function noteLastPatch({ connections, attempt }: Step, { asked }: ReleaseInput): Promise<string[]> {
  if (asked === undefined || !isWholePatch(asked)) return []
  try {
    await connections.records.writeLastPatch(Date.now(), attempt.signal)
    return []
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    const fix = error.notAllowed ? 'Apply the current deploy/rbac.yaml, and patch again' : 'To store it, patch again'
    return [`the alert NoderollPatchOverdue will not see this success: ${error.message}. ${fix}`]
  }
}
