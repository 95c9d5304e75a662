import type { ObjectGate } from '../model/gate.ts'
import type { HoldKind } from '../model/hold.ts'
import type { Progress } from '../model/progress.ts'
import type { SteeringPolicy } from '../model/steering-policy.ts'
import type { SteeringState } from '../model/steering-state.ts'

/**
 * What a node wants to do. A node that returns to service never asks.
 * - `begin`: be chosen and checked.
 * - `takeSlot`: start its runbook, which takes it out of service.
 * - `cordon`: be cordoned. Its preflight may have taken long.
 * - `takeDown`: be drained, and then stopped, deleted or restarted.
 */
export type Intent = 'begin' | 'takeSlot' | 'cordon' | 'takeDown'

export interface Held {
  readonly kind: 'hold'
  readonly by: HoldKind
  readonly why: string
  /** Null if the end of the hold is unknown. */
  readonly untilMs: number | null
}

export type Admission =
  | { readonly kind: 'yes' }
  | Held
  /** `by` is set if the rule itself makes the rollout fail. */
  | { readonly kind: 'stop'; readonly by?: Exclude<HoldKind, 'pause'>; readonly why: string }

export interface SteeringFacts {
  readonly policy: SteeringPolicy
  readonly state: SteeringState
  /** The pool of the node that asks. Null if noderoll has not chosen a node yet. */
  readonly pool: string | null
  readonly nowMs: number
  /** The gates on objects that count now. */
  readonly objectGates?: readonly ObjectGate[]
  /** Since when gates hold the rollout. */
  readonly gatedSinceMs?: number | undefined
}

export interface AdmissionFacts {
  readonly cluster: string
  readonly paused: boolean
  readonly cancel: Progress['cancelRequested']
  /** Names of the nodes that have failed in this rollout. */
  readonly failed: readonly string[]
  readonly steering?: SteeringFacts
}

export type AdmissionRule<Facts = AdmissionFacts> = (facts: Facts, intent: Intent) => Admission

/** A gate that never answers must not keep the Lease for ever, because an undo needs it. */
export const LONGEST_GATE_HOLD_HOURS = 24

export const YES: Admission = { kind: 'yes' }
