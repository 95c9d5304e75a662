import { WorkflowFailedError, type WorkflowHandle } from '@temporalio/client'
import { ApplicationFailure } from '@temporalio/common'
import type { RolloutResult } from '../../../src/api/results.ts'
import type { Remedy } from '../../../src/client/index.ts'

export type RolloutEnd =
  | { readonly kind: 'completed'; readonly result: RolloutResult }
  | {
      readonly kind: 'failed'
      readonly type: string
      readonly message: string
      readonly result: RolloutResult
      readonly remedies?: readonly Remedy[]
    }
  | { readonly kind: 'canceled'; readonly message: string }

export async function endOf(handle: WorkflowHandle): Promise<RolloutEnd> {
  try {
    return { kind: 'completed', result: (await handle.result()) as RolloutResult }
  } catch (error) {
    if (!(error instanceof WorkflowFailedError)) throw error
    const { cause } = error
    if (!(cause instanceof ApplicationFailure)) return { kind: 'canceled', message: String(cause?.message) }
    const { remedies } = Object.assign({}, ...(cause.details ?? []))
    return {
      kind: 'failed',
      type: cause.type ?? '',
      message: cause.message,
      result: cause.details?.[0] as RolloutResult,
      ...(remedies && { remedies }),
    }
  }
}
