import { uuid4 } from '@temporalio/workflow'
import type { NodeJob } from '../../api/activities.ts'
import type { FailureType } from '../../api/failures.ts'
import type { VerifiedNode, VerifyJob } from '../../api/verify-activities.ts'
import type { Trial } from '../../core/choice/slow-start.ts'
import { type BatchNode, batchNodeName, NO_BASELINE } from '../../core/model/batch.ts'
import type { ChangedHost } from '../../core/model/changed-host.ts'
import type { PoolSettings } from '../../core/model/pool.ts'
import type { NodeStep } from '../../core/model/progress.ts'
import type { DrainPolicy } from '../../core/model/spec.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import type { Rollout } from '../rollout.ts'
import type { Cohort } from './cohort.ts'
import { asStepOf, StepFailed } from './step-failed.ts'

export type NodeEnd = 'done' | 'unchanged' | 'failed'

/**
 * How far noderoll may have come with a node, and so what it must undo.
 * - `alreadyChanged`: the machine was changed before a workflow reset (CKS-24).
 */
type Reached = 'nothing' | 'cordon' | 'takeDown' | 'alreadyChanged'

/** For this time, the choice of a node knows its pods well enough. */
const FRESH_MS = 30_000

/** One node in progress. */
export class RollingNode {
  readonly name: string
  readonly cohort: Cohort
  readonly rollout: Rollout
  readonly chosenAtMs = Date.now()
  /** When its choice, or its turn to drain, last read the workloads of the node. */
  private workloadsReadAtMs = this.chosenAtMs
  job: NodeJob
  drainPolicy: DrainPolicy
  reached: Reached = 'nothing'
  /** What is left of `batchTimeout`. Only the work of steps counts, not holds or worker outages (CKS-19). */
  secondsLeft: number
  /** The verified new node that takes over the pods of this node. */
  spare: VerifyJob | undefined
  /** The last verification that the Node has passed. Null until then, and for a machine without a Node. */
  passed: { readonly check: VerifyJob; readonly node: VerifiedNode } | null = null
  /** True once the open change lists the machine. */
  isNoted = false
  /** Identifies this turn of the node for its hooks. Null until its cordon, and without hooks. */
  hookId: string | null = null
  /** Null until its drain, and without slow start. */
  trial: Trial | null = null
  /** Set after the `apply` of a task. */
  applied: ChangedHost | undefined

  constructor(node: BatchNode, cohort: Cohort, rollout: Rollout) {
    this.name = batchNodeName(node)
    this.cohort = cohort
    this.rollout = rollout
    this.job = { target: rollout.spec.target, rollout: rollout.id, token: cohort.token, node, baseline: NO_BASELINE }
    this.drainPolicy = rollout.spec.drain
    this.secondsLeft = rollout.spec.limits.batchSeconds
  }

  /** False for a machine without a Node, such as an etcd host. */
  get hasNode(): boolean {
    return this.job.node.node !== null
  }

  /** Nothing needs a donor to be empty, so no pod is forced out. No choice has read its workloads. */
  serveAsDonor(): void {
    this.drainPolicy = { ...this.drainPolicy, onBlocked: 'stop' }
    this.workloadsReadAtMs = 0
  }

  reach(reached: Reached): void {
    this.reached = reached
  }

  spend(seconds: number): void {
    this.secondsLeft -= seconds
  }

  /** `token` is that of an earlier turn of this node. */
  useBaseline(baseline: NodeJob['baseline'], token: string = this.job.token): void {
    this.job = { ...this.job, baseline, token }
  }

  countOn(spare: VerifyJob | undefined): void {
    this.spare = spare
  }

  gotItsTurn(): void {
    this.workloadsReadAtMs = Date.now()
  }

  /** False if the last reading of its workloads is too old for the drain. */
  get knowsItsWorkloads(): boolean {
    return Date.now() - this.workloadsReadAtMs < FRESH_MS
  }

  tried(trial: Trial): void {
    this.trial = trial
  }

  noteApplied(applied: ChangedHost | undefined): void {
    this.applied = applied
  }

  beginHooks(): void {
    this.hookId = uuid4()
  }

  markNoted(): void {
    this.isNoted = true
  }

  pass(check: VerifyJob, node: VerifiedNode | null): void {
    this.passed = node && { check, node }
  }

  /** Shows the step in `progress`. */
  enter(step: NodeStep): void {
    this.rollout.fleet.step(this.job.node, step)
  }

  /** Shows the step, and waits for its activity. Throws `StepFailed`. */
  run<T>(step: NodeStep, activity: Promise<T>): Promise<T> {
    this.enter(step)
    return asStepOf(this.name, step, activity)
  }

  failure(step: NodeStep, type: FailureType, message: string): StepFailed {
    return new StepFailed({ node: this.name, step, type, message })
  }

  /** Returns the verification of this node's own machine. */
  check(settings: PoolSettings = this.job.node.wants): VerifyJob {
    const { spec } = this.rollout
    return { ...this.job, limits: spec.limits, workloads: workloadPolicy(spec), settings }
  }
}
