import type { VerifyJob } from '../../api/verify-activities.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { NodeTest, PodCheck, TestPodSettings, TestPodState } from '../../core/model/test-pod.ts'
import { podThatWaitsFor } from '../../core/offer/other-causes.ts'
import {
  demandedChecks,
  failedIn,
  isIsolated,
  notTested,
  sayFaultIn,
  TEST_POD_SECONDS,
  whereToLook,
  without,
} from '../../core/offer/pod-checks.ts'
import {
  type Elsewhere,
  type Excuse,
  excuseFor,
  type IncompleteTest,
  mayNeedUncordon,
  mayRefuseForFault,
  obstacleIn,
} from '../../core/offer/test-excuse.ts'
import { OPEN_PATH, WITHOUT_TEST } from '../../core/offer/test-image.ts'
import type { Step } from '../run/define-step.ts'
import type { Seen } from '../run/wait.ts'
import { TestPod } from './test-pod.ts'
import { tryElsewhere } from './try-elsewhere.ts'

const NO_NODE = ''
const POLL_MS = 500
/** The pause between two pods grows to this. */
const LONGEST_PAUSE_MS = 20_000
const CHECK_WEBHOOKS: Remedy = {
  kind: 'repair',
  text: "check the admission policies, and whether this node's API server reaches their webhooks",
}
const AFTER_ISOLATION: readonly Remedy[] = [{ kind: 'repair', text: OPEN_PATH }, WITHOUT_TEST]

/** Repeats the checks that a node has passed before its change, until it passes them again. */
export class SecondTest {
  readonly warnings: string[] = []
  readonly #step: Step
  readonly #job: VerifyJob
  readonly #settings: TestPodSettings
  readonly #wanted: NodeTest
  readonly #beganAt = performance.now()
  #pod: TestPod | undefined
  #result: NodeTest | undefined
  /** Null while no pod runs. */
  #startedAt: number | null = null
  #nextAt = 0
  /** The first pod may end after the time limit. */
  #wait: Seen<never> = { why: ['its test pod has not ended'], againMs: POLL_MS }
  /** The checks that have failed, and not passed since. */
  #broken: readonly PodCheck[] = []
  /** Each failure is compared only once: one of many comparisons would meet a short fault of the cluster. */
  readonly #elsewhere = new Map<string, Elsewhere>()

  constructor(step: Step, job: VerifyJob, settings: TestPodSettings) {
    this.#step = step
    this.#job = job
    this.#settings = settings
    const before = testBefore(job) ?? notTested('no test pod ran before the change')
    const demanded = demandedChecks(before, job.limits.mayLose)
    this.#wanted = without(
      before,
      before.passed.filter((one) => !demanded.includes(one)),
      'verify.mayLose says so',
    )
    if (demanded.length === 0) this.#result = this.#wanted
  }

  /** Does not wait for the pod, so the caller can watch the node meanwhile. */
  async look(node: NodeRecord): Promise<Seen<NodeTest>> {
    const state = this.#result ? null : await this.#advance(node)
    if (state !== null) await this.#judge(node, state)
    return this.#result ? { done: this.#result } : this.#wait
  }

  async #judge(node: NodeRecord, state: TestPodState): Promise<void> {
    const hasNotPassed = (check: PodCheck): boolean => state.kind !== 'reported' || !state.passed.includes(check)
    const missing = this.#wanted.passed.filter(hasNotPassed)
    this.#broken = [...new Set([...this.#broken.filter(hasNotPassed), ...failedIn(state)])]
    if (missing.length === 0) {
      this.#result = this.#wanted
      return
    }
    const incomplete = await this.#describe(node, state)
    const [fault, excuse] = [sayFaultIn(state), await this.#excuse(incomplete)]
    const shown = fault ?? `its test pod cannot check the node, because ${obstacleIn(state)}`
    const remedies = [
      ...(mayRefuseForFault(incomplete) ? [CHECK_WEBHOOKS] : []),
      ...(testBefore(this.#job)?.isAssumed && isIsolated(state) ? AFTER_ISOLATION : []),
      ...(fault ? [whereToLook(missing)] : []),
    ]
    this.#wait = { why: [`${shown}, unlike before the change`], remedies, checks: missing, shown }
    if (excuse.kind !== 'excused') return
    if (fault !== null) this.warnings.push(`${node.name}: ${fault}. noderoll went on, because ${excuse.why}`)
    this.#result = without(this.#wanted, missing, excuse.why)
  }

  async close(): Promise<void> {
    await this.#pod?.remove()
  }

  /** Returns the state of a pod that has ended, or is overdue. The kubelet itself repeats a failed start. */
  async #advance({ name }: NodeRecord): Promise<TestPodState | null> {
    const now = performance.now()
    if (now < this.#nextAt) return null
    this.#pod ??= await TestPod.on(this.#step, this.#settings, name)
    const state = await (this.#startedAt === null ? this.#pod.start(this.#wanted.passed) : this.#pod.state())
    this.#startedAt ??= now
    const startMs = Math.min(TEST_POD_SECONDS, this.#job.limits.verifySeconds) * 1000
    if (state.kind === 'waiting') return now - this.#startedAt < startMs ? null : state
    if (state.kind === 'cannotPull') return state
    this.#startedAt = null
    this.#nextAt = now + Math.min(LONGEST_PAUSE_MS, (now - this.#beganAt) / 5)
    return state
  }

  async #describe(node: NodeRecord, state: TestPodState): Promise<IncompleteTest> {
    const [{ isUndo = false }, { verifySeconds }] = [this.#job, this.#job.limits]
    const waitedSeconds = (performance.now() - this.#beganAt) / 1000
    const { connections, attempt } = this.#step
    const times = { waitedSeconds, verifySeconds, leftSeconds: verifySeconds - attempt.sinceScheduledMs() / 1000 }
    const isAwaited = podThatWaitsFor(node, await connections.cluster.podsOn(NO_NODE, attempt.signal)) !== undefined
    const isOnlyNode = (await connections.cluster.recentNodes(attempt.signal)).length === 1
    return { node, state, broken: this.#broken, isUndo, isAwaited, isOnlyNode, ...times }
  }

  async #excuse(incomplete: IncompleteTest): Promise<Excuse> {
    const failure = [mayNeedUncordon(incomplete), ...failedIn(incomplete.state)].join()
    if (excuseFor(incomplete, this.#elsewhere.get(failure)).kind === 'compare')
      this.#elsewhere.set(failure, await tryElsewhere(this.#step, this.#job, this.#settings, incomplete))
    return excuseFor(incomplete, this.#elsewhere.get(failure))
  }
}

export function testBefore({ baseline, formerPeers }: VerifyJob): NodeTest | undefined {
  return baseline.before?.test ?? formerPeers?.test
}
