import type { PoolCapacity } from '../../core/capacity/pool-capacity.ts'
import type { Plan } from '../../core/choice/plan.ts'
import type { RolloutFacts, Work } from '../../core/choice/work.ts'
import type { Finding } from '../../core/findings/finding.ts'
import type { DrainTrial } from '../../core/forecast/trial.ts'
import type { SettingsVerdict } from '../../core/goals/check-settings.ts'
import type { Change } from '../../core/model/change.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import type { SteeringPolicy } from '../../core/model/steering-policy.ts'
import type { SteeringState } from '../../core/model/steering-state.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import type { PoolWork } from '../../core/steering/estimate.ts'
import type { Schedule } from '../../core/steering/schedule.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import type { LeaseRecord, Versioned } from '../../ports/records.ts'
import type { ReadBudgets } from '../batch/budgets.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import type { PlanPods } from '../workloads/plan-pods.ts'

/** What every check gets. */
export interface CheckInput {
  readonly step: Step
  readonly spec: RolloutSpec
  readonly facts: ClusterFacts
}

/** Only for a plan before the rollout. The rollout finds these things in its first steps. */
export interface PreviewInput extends CheckInput {
  readonly lease: Versioned<LeaseRecord>
}

/** For each plan, and for the start of a rollout, where a refusal ends it. */
export interface StartInput extends CheckInput {
  readonly verdict: SettingsVerdict & { readonly findings: readonly Finding[] }
}

/** For each plan. It knows the nodes and their order. */
export interface PlanInput extends CheckInput {
  readonly rollout: RolloutFacts
  readonly plan: Plan
  readonly works: readonly Work[]
  readonly workloads: Impact
  readonly reservedPools: readonly Finding[]
  readonly readBudgets: ReadBudgets
}

/** For the plan and the start of a rollout with stages, windows, gates or hooks. */
export interface SteeringInput extends CheckInput {
  readonly opened: readonly Change[]
  readonly policy: SteeringPolicy
  readonly state: SteeringState
  readonly works: readonly PoolWork[]
  readonly schedule: Schedule
  readonly nowMs: number
}

export interface Impact extends Pick<PlanPods, 'refused'> {
  readonly findings: readonly Finding[]
  /** Why these drains must not begin. */
  readonly harms: readonly Finding[]
  readonly tied: readonly WorkloadId[]
  readonly capacity?: readonly PoolCapacity[]
  readonly stopsWriters?: true
  /** The checks that only this plan has left out. */
  readonly unchecked: readonly Finding[]
  /** The pods on the nodes that the plan changes. */
  readonly disturbed: readonly PodRecord[]
  /** The UIDs of the pods that `drain.startFirst: auto` will move. */
  readonly moved: ReadonlySet<string>
  /** The pods that are not Ready, except those whose node the rollout first returns to service, or may provide. */
  readonly unready: readonly PodRecord[]
  readonly pods: PodLookup
  readonly trial: DrainTrial
}
