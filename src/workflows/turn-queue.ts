import type { BatchNode } from '../core/model/batch.ts'
import { SharedSteps } from './shared-steps.ts'

/** The nodes that have their spares, and wait for their turn to drain. */
export class TurnQueue {
  waiting: readonly BatchNode[] = []
  /** When a node last got its turn, or joined the empty queue. */
  movedAtMs = 0
  /** One step decides for all nodes, so that no two get the same turn. */
  readonly checks = new SharedSteps<void>()

  join(node: BatchNode): void {
    if (this.waiting.length === 0) this.movedAtMs = Date.now()
    this.waiting = [...this.waiting, node]
  }

  leave(machineId: string): void {
    this.movedAtMs = Date.now()
    this.waiting = this.waiting.filter((node) => node.machineId !== machineId)
  }
}
