import { ActivityFailure, TemporalFailure } from '@temporalio/common'
import { CancellationScope, condition, isCancellation, setHandler } from '@temporalio/workflow'
import type { InFleet, RolloutId } from '../api/activities.ts'
import { failedOf } from '../api/failures.ts'
import { admissionQuery } from '../api/messages.ts'
import type { Choice } from '../api/workloads.ts'
import { admit } from '../core/admission/admit.ts'
import { countingGates } from '../core/admission/object-gate.ts'
import type { Admission, Intent, SteeringFacts } from '../core/admission/rule.ts'
import { type Gate, isObjectGate, type ObjectGate } from '../core/model/gate.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import { NO_STEERING, type SteeringPolicy } from '../core/model/steering-policy.ts'
import type { GateReading } from '../core/model/steering-state.ts'
import { asStepOf, failureOf } from './node/step-failed.ts'
import type { BatchFailure, Ending } from './outcome.ts'
import { Spares } from './spares.ts'
import type { RolloutState } from './state/rollout-state.ts'
import { TurnQueue } from './turn-queue.ts'
import { WorkloadTracker } from './workloads/tracker.ts'

/** Thrown if a node cannot go on now, although nothing is wrong with it. The scheduler may choose it again later. */
export class Withdrawn extends Error {}

/** What the scheduler and the nodes of one workflow run share. */
export class Rollout implements RolloutState {
  /** The spec without `settles`. */
  readonly wholeSpec: RolloutSpec
  readonly id: RolloutId
  readonly cluster: string
  readonly requests: RolloutState['requests']
  readonly change: RolloutState['change']
  readonly steering: RolloutState['steering']
  readonly fleet: RolloutState['fleet']
  readonly display: RolloutState['display']
  readonly spares: Spares
  readonly turns = new TurnQueue()
  readonly workloads: WorkloadTracker
  readonly policy: SteeringPolicy
  /** True while the latest choice has machines of a failed change. The gates must not block their repair. */
  isRepairing = false
  /** The failures by node, in the order in which they happened. */
  private readonly failures = new Map<string, BatchFailure>()
  private isCatchingUp = false
  private isCancelledByTemporal = false
  private gateReading: Promise<readonly GateReading[]> | null = null
  private objectReading: Promise<void> | null = null
  private turn: Promise<unknown> = Promise.resolve()

  constructor(spec: RolloutSpec, id: RolloutId, state: RolloutState) {
    this.wholeSpec = spec
    this.id = id
    this.cluster = spec.target.cluster
    this.requests = state.requests
    this.change = state.change
    this.steering = state.steering
    this.fleet = state.fleet
    this.display = state.display
    this.policy = spec.steering ?? NO_STEERING
    this.spares = new Spares(state)
    this.workloads = new WorkloadTracker(() => this.spec, state)
  }

  get spec(): RolloutSpec {
    return this.change.isSettling ? { ...this.wholeSpec, settles: true } : this.wholeSpec
  }

  /** The gate of a failure counts until it has passed, even if this spec has changed or removed it. */
  get gates(): readonly Gate[] {
    const owed = this.change.known.settling?.gates ?? []
    return [...owed, ...this.policy.gates.filter(({ name }) => !owed.some((gate) => gate.name === name))]
  }

  get objectGates(): readonly ObjectGate[] {
    const isRepair = this.isRepairing || Boolean(this.wholeSpec.job?.undo)
    return countingGates(this.gates.filter(isObjectGate), this.steering.state, isRepair)
  }

  /** Nodes that ask at the same time share one reading. `read` must not fail. */
  shareGateReading(read: () => Promise<readonly GateReading[]>): Promise<readonly GateReading[]> {
    if (this.gateReading !== null) return this.gateReading
    this.gateReading = read()
    void this.gateReading.then(() => {
      this.gateReading = null
    })
    return this.gateReading
  }

  shareObjectReading(read: () => Promise<void>): Promise<void> {
    this.objectReading ??= read().finally(() => {
      this.objectReading = null
    })
    return this.objectReading
  }

  /** Runs one task at a time. A task starts when the previous task has ended, even after a failure. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.turn.then(work)
    this.turn = result.catch(() => undefined)
    return result
  }

  get isCancelledNow(): boolean {
    return this.isCancelledByTemporal || this.requests.cancel.kind === 'now'
  }

  hearChoice({ kind, view, outages }: Choice): void {
    if (outages) this.display.hearOutages(outages)
    this.fleet.look(view)
    this.isRepairing = this.change.known.settling?.hasFailed === true && kind !== 'done'
  }

  storeChange(): Promise<void> {
    return this.change.store({ target: this.spec.target, rollout: this.id })
  }

  async storeChangeOrFail(): Promise<void> {
    const stored = asStepOf(this.cluster, 'plan', this.storeChange())
    await stored.catch((error: unknown) => this.fail({ ...failureOf(error), outcome: 'stopped' }))
  }

  /** Like `storeChange`, but a failure or `cancel --now` ends the wait with `Withdrawn`. The write itself goes on. */
  async untilStored(): Promise<void> {
    const stored = this.storeChange()
    if (this.change.pending.length === 0) return
    let hasEnded = false
    const end = (): void => {
      hasEnded = true
    }
    stored.then(end, end)
    await condition(() => hasEnded || !this.admits('takeDown'))
    if (!hasEnded) this.mustAdmit('takeDown')
    await stored
  }

  /** Only the admission interrupts these steps, so that no machine stays off. Temporal's cancel works like `cancel --now`. */
  underAdmission<T>(steps: () => Promise<T>): Promise<T> {
    setHandler(admissionQuery, () => this.admission('takeDown'), {
      description: 'Only for noderoll itself: its activities ask whether they may still take a node out of service',
    })
    const scope = CancellationScope.current()
    this.isCancelledByTemporal = scope.consideredCancelled
    scope.cancelRequested.catch(() => {
      this.isCancelledByTemporal = true
    })
    return CancellationScope.nonCancellable(steps)
  }

  /** Runs steps that no pause, cancel or failure may hold back. They must only return nodes to service. */
  async withoutAdmission(steps: () => Promise<void>): Promise<void> {
    this.isCatchingUp = true
    await steps()
    this.isCatchingUp = false
  }

  admission(intent: Intent): Admission {
    const { cluster } = this
    if (this.isCatchingUp) return { kind: 'yes' }
    // After a reset, the choices in the history are outdated.
    const paused = this.requests.paused || this.requests.resets.isPending
    const cancel = this.isCancelledByTemporal ? 'now' : this.requests.cancel.kind
    const steering = this.steeringFacts(intent)
    return admit({ cluster, paused, cancel, failed: [...this.failures.keys()], steering }, intent)
  }

  steeringFacts(intent: Intent): SteeringFacts {
    const state = this.steering.state
    const pool = intent === 'cordon' ? state.rollingPool : state.nextPool
    const { hold } = this.display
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

  /** Records the failure of the plan or of a choice, unless the admission has interrupted it. */
  failPlanning(error: unknown): void {
    if (error instanceof Withdrawn) return
    if (!(error instanceof ActivityFailure)) throw error
    const failed = failedOf(error, 'the choice of the next nodes')
    this.fail({ ...failed, node: this.cluster, step: 'plan', outcome: 'untouched' })
  }

  get inFleet(): InFleet {
    return { spec: this.spec, position: this.fleet.position, running: this.fleet.nodes.running }
  }

  /** How the rollout ends if it ends now. A failure takes precedence over a cancellation. */
  get ending(): Ending {
    if (this.failures.size > 0) return { kind: 'failed', failures: [...this.failures.values()] }
    const natively = this.isCancelledByTemporal
    return natively || this.requests.cancel.kind !== 'no' ? { kind: 'cancelled', natively } : { kind: 'done' }
  }
}
