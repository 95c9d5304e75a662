import { TemporalFailure } from '@temporalio/common'
import { CancellationScope, condition, isCancellation } from '@temporalio/workflow'
import type { InFleet, RolloutId } from '../api/activities.js'
import { admit } from '../core/admission/admit.js'
import { countingGates } from '../core/admission/object-gate.js'
import type { Admission, Intent, SteeringFacts } from '../core/admission/rule.js'
import type { RolloutSpec } from '../core/spec.js'
import { type Gate, isObjectGate, type ObjectGate } from '../core/steering/gate.js'
import { NO_STEERING, type SteeringPolicy } from '../core/steering/policy.js'
import type { GateReading } from '../core/steering/state.js'
import type { Control } from './control.js'
import type { BatchFailure, Ending } from './outcome.js'
import { Spares } from './spares.js'
import { TurnQueue } from './turn-queue.js'
import { WorkloadTracker } from './workloads/tracker.js'

/** Thrown if a node cannot go on now, although nothing is wrong with it. The scheduler may choose it again later. */
export class Withdrawn extends Error {}

/** What the scheduler and the nodes of one workflow run share. */
export class Rollout {
  /** The spec without `settles`. */
  readonly wholeSpec: RolloutSpec
  readonly id: RolloutId
  readonly control: Control
  readonly spares: Spares
  readonly turns = new TurnQueue()
  readonly workloads: WorkloadTracker
  readonly policy: SteeringPolicy
  /** The reading of the gates that is in progress. */
  gateReading: Promise<readonly GateReading[]> | null = null
  objectReading: Promise<void> | null = null
  /** True while the latest choice has machines of a failed change. The gates must not block their repair. */
  isRepairing = false
  /** The failures by node, in the order in which they happened. */
  private readonly failures = new Map<string, BatchFailure>()
  private isCancelledByTemporal = false

  constructor(spec: RolloutSpec, id: RolloutId, control: Control) {
    this.wholeSpec = spec
    this.id = id
    this.control = control
    this.policy = spec.steering ?? NO_STEERING
    this.spares = new Spares(control)
    this.workloads = new WorkloadTracker(() => this.spec, control)
  }

  get spec(): RolloutSpec {
    return this.control.settling === null ? this.wholeSpec : { ...this.wholeSpec, settles: true }
  }

  /** The gate of a failure counts until it has passed, even if this spec has changed or removed it. */
  get gates(): readonly Gate[] {
    const owed = this.control.settling?.gates ?? []
    return [...owed, ...this.policy.gates.filter(({ name }) => !owed.some((gate) => gate.name === name))]
  }

  get objectGates(): readonly ObjectGate[] {
    const isRepair = this.isRepairing || Boolean(this.wholeSpec.job?.undo)
    return countingGates(this.gates.filter(isObjectGate), this.control.steering, isRepair)
  }

  storeChange(): Promise<void> {
    return this.control.changeLog.store({ target: this.spec.target, rollout: this.id })
  }

  /** Like `storeChange`, but a failure or `cancel --now` ends the wait with `Withdrawn`. The write itself goes on. */
  async untilStored(): Promise<void> {
    if (this.control.changeLog.pending.length === 0) return
    let hasEnded = false
    const end = (): void => {
      hasEnded = true
    }
    const stored = this.storeChange()
    stored.then(end, end)
    await condition(() => hasEnded || !this.admits('takeDown'))
    if (!hasEnded) this.mustAdmit('takeDown')
    await stored
  }

  /** Makes Temporal's cancellation of `scope` work like `cancel --now`. */
  cancelWith(scope: CancellationScope): void {
    this.isCancelledByTemporal = scope.consideredCancelled
    scope.cancelRequested.catch(() => {
      this.isCancelledByTemporal = true
    })
  }

  admission(intent: Intent): Admission {
    const { cluster, paused } = this.control
    const cancel = this.isCancelledByTemporal ? 'now' : this.control.cancel.kind
    const steering = this.steeringFacts(intent)
    return admit({ cluster, paused, cancel, failed: [...this.failures.keys()], steering }, intent)
  }

  steeringFacts(intent: Intent): SteeringFacts {
    const state = this.control.steering
    const pool = intent === 'cordon' ? state.rollingPool : state.nextPool
    const { hold } = this.control
    const gatedSinceMs = hold?.kind === 'gate' ? Date.parse(hold.since) : undefined
    return { policy: this.policy, state, pool, nowMs: Date.now(), gatedSinceMs, objectGates: this.objectGates }
  }

  admits(intent: Intent): boolean {
    return this.admission(intent).kind === 'yes'
  }

  /** One workflow task can bring the results of several steps. Waits until all nodes have recorded their failures. */
  async untilCaughtUp(): Promise<void> {
    let rounds = 0
    // Temporal checks conditions only when all other code waits. A failure passes at most one condition on its way.
    await condition(() => ++rounds > 1)
  }

  mustAdmit(intent: Intent): void {
    const admission = this.admission(intent)
    if (admission.kind !== 'yes') throw new Withdrawn(admission.why)
  }

  /**
   * Runs steps only as long as the admission says yes and `isWanted` is true. Otherwise cancels them, waits until they
   * have ended, and throws `Withdrawn`. If they end by themselves first, their result or failure counts (CKS-20).
   */
  async whileAdmitted<T>(intent: Intent, steps: () => Promise<T>, isWanted = (): boolean => true): Promise<T> {
    this.mustAdmit(intent)
    const scope = new CancellationScope()
    let hasEnded = false
    const end = (): void => {
      hasEnded = true
    }
    const running = scope.run(steps)
    running.then(end, end)
    await condition(() => hasEnded || !this.admits(intent) || !isWanted())
    if (hasEnded) return running
    scope.cancel()
    return running.catch((error: unknown) => {
      // Before the cordon, a failure does not count either: Temporal repeats no attempt of a cancelled step.
      const isInterrupted = isCancellation(error) || (intent === 'begin' && error instanceof TemporalFailure)
      throw isInterrupted ? new Withdrawn('its step was cancelled') : error
    })
  }

  /** Records a failure, or replaces the earlier record of the same node. After this, the admission says stop. */
  fail(failure: BatchFailure): void {
    this.failures.set(failure.node, failure)
  }

  get fleet(): InFleet {
    return { spec: this.spec, position: this.control.position, running: this.control.running }
  }

  /** How the rollout ends if it ends now. A failure takes precedence over a cancellation. */
  get ending(): Ending {
    if (this.failures.size > 0) return { kind: 'failed', failures: [...this.failures.values()] }
    const natively = this.isCancelledByTemporal
    return natively || this.control.cancel.kind !== 'no' ? { kind: 'cancelled', natively } : { kind: 'done' }
  }
}
