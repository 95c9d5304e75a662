import type { NodeTest, TestedNodes } from '../../core/model/test-pod.ts'
import { TEST_POD_SECONDS } from '../../core/offer/pod-checks.ts'
import { withTest } from '../../core/offer/tested-nodes.ts'

/** A rollout waits at most this long in all for test pods that do not run, as in an air gap. */
const MOST_LOST_SECONDS = 55

export interface TestsSoFar {
  readonly nodes?: TestedNodes
  /** Since the last test pod that has run. */
  readonly lostSeconds?: number
}

/** What the test pods of a rollout have shown. */
export class NodeTests {
  soFar: TestsSoFar
  /** A node that changes before its uncordon is verified again. */
  private readonly counted = new Set<string>()

  constructor(earlier: TestsSoFar = {}) {
    this.soFar = earlier
  }

  get waitSeconds(): number {
    return Math.max(0, Math.min(TEST_POD_SECONDS, MOST_LOST_SECONDS - (this.soFar.lostSeconds ?? 0)))
  }

  waitedFor({ passed }: NodeTest, seconds: number): void {
    this.soFar = { ...this.soFar, lostSeconds: passed.length > 0 ? 0 : (this.soFar.lostSeconds ?? 0) + seconds }
  }

  verified(node: string, test: NodeTest): void {
    if (!this.counted.has(node)) this.soFar = { ...this.soFar, nodes: withTest(this.soFar.nodes, node, test) }
    this.counted.add(node)
  }
}
