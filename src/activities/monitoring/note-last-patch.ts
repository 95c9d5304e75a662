import type { ReleaseInput } from '../../api/activities.ts'
import { isComplete, type NodeAccount } from '../../core/account/account.ts'
import { sayMissed } from '../../core/account/say-missed.ts'
import { ALL_PACKAGES } from '../../core/model/task.ts'
import { PortError } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'

/** Stores the time of a complete patch. A failure returns only a warning, because the nodes are done. */
export async function noteLastPatch(
  { connections, attempt }: Step,
  { asked }: ReleaseInput,
  account: NodeAccount | undefined,
): Promise<string[]> {
  if (asked?.job?.task?.name !== 'patch') return []
  if (asked.job.task.exclude?.includes(ALL_PACKAGES))
    return [
      'this patch does not count for the alert NoderollPatchOverdue, because task.exclude leaves out all packages',
    ]
  if (!isComplete(account)) {
    const isTrial = asked.job.nodes !== undefined || asked.only !== undefined
    return isTrial ? [] : [`this patch does not count for the alert NoderollPatchOverdue: ${sayMissed(account)}`]
  }
  try {
    await connections.records.writeLastPatch(Date.now(), attempt.signal)
    return []
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    const fix = error.notAllowed ? 'Apply the current deploy/rbac.yaml, and patch again' : 'To store it, patch again'
    return [`the alert NoderollPatchOverdue will not see this success: ${error.message}. ${fix}`]
  }
}
