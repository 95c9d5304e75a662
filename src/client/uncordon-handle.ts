import { setTimeout as sleep } from 'node:timers/promises'
import { WorkflowFailedError, type WorkflowHandle } from '@temporalio/client'
import { ApplicationFailure } from '@temporalio/common'
import { type UncordonResult, uncordonQuery } from '../api/uncordon.ts'
import { callTemporal } from './temporal-error.ts'

const POLL_MS = 1_000

export interface UncordonOptions {
  /** Cancels the uncordon. Each node that has not passed its checks is then cordoned. */
  readonly signal?: AbortSignal
  readonly onProgress?: (progress: UncordonResult) => void
}

/** Also returns the result of an uncordon in which a node has failed. Throws if it was refused. */
export function followUncordon(
  workflow: WorkflowHandle,
  what: string,
  { signal, onProgress }: UncordonOptions,
): Promise<UncordonResult> {
  const cancel = (): void => void workflow.signal('cancel').catch(() => undefined)
  let isOver = false
  const show = async (): Promise<void> => {
    for (await sleep(POLL_MS); onProgress && !isOver; await sleep(POLL_MS)) {
      // The result reports a Temporal that does not respond.
      const progress = await workflow.query(uncordonQuery).catch(() => null)
      if (progress && !isOver) onProgress(progress)
    }
  }
  if (signal?.aborted) cancel()
  signal?.addEventListener('abort', cancel)
  void show()
  return callTemporal({ what, workflowId: workflow.workflowId }, () =>
    workflow.result().catch((error: unknown) => {
      const cause = error instanceof WorkflowFailedError ? error.cause : undefined
      const { uncordon } = Object(cause instanceof ApplicationFailure ? cause.details?.[0] : undefined)
      if (uncordon === undefined) throw error
      return uncordon
    }),
  ).finally(() => {
    isOver = true
    signal?.removeEventListener('abort', cancel)
  })
}
