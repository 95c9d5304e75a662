import { HAND_OVER } from '../../api/generation.ts'
import type { Position } from '../../core/model/batch.ts'
import type { Progress } from '../../core/model/progress.ts'
import { Resets } from './resets.ts'

export interface CancelRequest {
  readonly kind: Progress['cancelRequested']
  readonly by: string | null
  readonly at: string | null
}

/** What operators have asked of the running rollout. Approvals outlive it, so they belong to the change. */
export class Requests {
  readonly resets = new Resets()
  /** True if an older generation has begun the rollout. */
  isHandedOver = false
  paused: boolean
  cancel: CancelRequest
  maxUnavailable: Position['maxUnavailable']

  constructor(earlier: Partial<Pick<Requests, 'paused' | 'cancel'> & { readonly position: Position }>) {
    this.paused = earlier.paused ?? false
    this.cancel = earlier.cancel ?? { kind: 'no', by: null, at: null }
    this.maxUnavailable = earlier.position?.maxUnavailable ?? {}
  }

  setPaused(paused: boolean): void {
    this.paused = paused
  }

  /** Returns false if an earlier request already asks for as much. */
  askToCancel(now: boolean, by: string | null): boolean {
    if (this.cancel.kind === 'now' || (this.cancel.kind !== 'no' && !now)) return false
    this.cancel = { kind: now ? 'now' : 'betweenBatches', by, at: new Date().toISOString() }
    return true
  }

  handOver(): void {
    this.isHandedOver = true
    this.askToCancel(HAND_OVER.now, HAND_OVER.by)
  }

  setMaxUnavailable(byPool: Position['maxUnavailable']): void {
    this.maxUnavailable = { ...this.maxUnavailable, ...byPool }
  }
}
