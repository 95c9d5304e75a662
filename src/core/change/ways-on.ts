import type { Remedy } from '../findings/remedy.ts'
import { type Change, hasWayBack } from '../model/change.ts'
import { acceptRemedy, UNDO } from '../remedies/for-changes.ts'

/** Returns how the operator can end an open change that refuses another rollout. */
export function waysToEnd(change: Change, cluster: string | null): Remedy[] {
  const { failure, isUndone } = change
  const finish = isUndone ? 'finish its undo first' : 'finish it first, with the command that began it'
  return [
    failure === null ? { kind: 'retry', text: finish } : { kind: 'repair', text: `fix the cause, and ${finish}` },
    ...(hasWayBack(change) && !isUndone ? [UNDO] : []),
    ...waysToAccept(change, cluster),
  ]
}

export function waysToAccept({ failure }: Change, cluster: string | null): Remedy[] {
  return failure === null || cluster === null ? [] : [acceptRemedy(cluster, failure.id)]
}
