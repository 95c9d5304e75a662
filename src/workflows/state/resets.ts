import { ActivityFailure } from '@temporalio/common'
import { CancellationScope, condition, patched, workflowInfo } from '@temporalio/workflow'
import { step } from '../steps.ts'

/**
 * Counts the resets of this run. After a reset, the history lacks the last steps of the rollout, such as the stop of a
 * machine. Temporal tells a workflow nothing about this, but gives it a new run id.
 */
export class Resets {
  count = 0
  /** True if a reset has terminated a newer rollout with the same workflow id. */
  hasEndedAnother = false
  /** How many resets have their run id in the history. */
  private recorded = 0
  private caughtUp = 0
  private started = 0

  get isPending(): boolean {
    return this.caughtUp < this.count
  }

  get mayHaveLeftMachines(): boolean {
    return this.started < this.count
  }

  beginStarts(): void {
    this.started = this.count
  }

  noteEndedRollout(): void {
    this.hasEndedAnother = true
  }

  /** `first` runs after each reset, whatever else the rollout does, and before it catches up. */
  watch(first: () => Promise<void>): void {
    void CancellationScope.nonCancellable(async () => {
      for (let known: string | null = workflowInfo().originalExecutionRunId; known !== null; this.recorded++) {
        await condition(() => this.countsAnother(known))
        known = await step('noteReset', { summary: 'the workflow was reset' }, {}).catch((error: unknown) => {
          if (!(error instanceof ActivityFailure)) throw error
          return null
        })
        await first()
      }
    })
  }

  /** Runs `work` until it has run once after the last reset. */
  async catchUp(work: () => Promise<void>): Promise<void> {
    while (this.isPending) {
      await condition(() => this.recorded === this.count)
      const { count } = this
      await work()
      this.caughtUp = count
    }
  }

  /** A replay has the new run id from its first event on. So only the marker of `patched` decides there. */
  private countsAnother(knownRunId: string | null): boolean {
    const { runId, unsafe } = workflowInfo()
    const isReset = (unsafe.isReplaying || runId !== knownRunId) && patched(`reset-${this.count + 1}`)
    if (isReset) this.count++
    return isReset
  }
}
