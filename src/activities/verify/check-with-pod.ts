import type { VerifyJob } from '../../api/verify-activities.ts'
import { cordonUntilTested, uncordonAfterTest } from '../../core/groups/untested-mark.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import type { NodeTest } from '../../core/model/test-pod.ts'
import { changeNode } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'
import type { Seen } from '../run/wait.ts'
import { SecondTest, testBefore } from '../test-pod/second-test.ts'

/** The part of a verification that concerns `verify.testPod`. */
export class CheckWithPod {
  readonly #step: Step
  readonly #job: VerifyJob
  #test: SecondTest | undefined
  #bootId: string | null = null
  #result: NodeTest | undefined

  constructor(step: Step, job: VerifyJob) {
    this.#step = step
    this.#job = job
  }

  async cordonIfNew(node: NodeRecord): Promise<NodeRecord> {
    const { limits, peers } = this.#job
    return limits.testPod && peers?.test?.passed.length ? this.#change(node, cordonUntilTested) : node
  }

  /** Call it while the node passes all other checks. Returns null if the test keeps the node out of service no longer. */
  async whyNot(node: NodeRecord | null): Promise<Seen<never> | null> {
    const { testPod } = this.#job.limits
    if (node === null || testPod === undefined || this.#job.node.isUnchanged) return null
    if (this.#test === undefined || node.bootId !== this.#bootId)
      this.#test = new SecondTest(this.#step, this.#job, testPod)
    this.#bootId = node.bootId
    const seen = await this.#test.look(node)
    if ('why' in seen) return seen
    this.#result = seen.done
    return null
  }

  async close(): Promise<void> {
    await this.#test?.close()
  }

  async end(node: NodeRecord): Promise<{ readonly test: NodeTest | undefined; readonly warnings: readonly string[] }> {
    await this.#change(node, uncordonAfterTest)
    const isTurnedOff = this.#job.limits.testPod === undefined && testBefore(this.#job)?.passed.length
    const off = isTurnedOff ? [`noderoll did not test ${node.name}, because verify.testPod is now false`] : []
    return { test: this.#result, warnings: this.#test?.warnings ?? off }
  }

  async #change(node: NodeRecord, decide: (now: NodeRecord) => NodeChange | null): Promise<NodeRecord> {
    if (decide(node) === null) return node
    return (await changeNode(this.#step, node.name, (now) => ({ change: decide(now) }), node))?.node ?? node
  }
}
