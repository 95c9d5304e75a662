import type { Progress } from '../progress.js'

/**
 * What a node wants to do. A node that returns to service never asks.
 * - `begin`: be chosen, checked and cordoned.
 * - `takeDown`: be drained, and then stopped, deleted or restarted.
 */
export type Intent = 'begin' | 'takeDown'

export type Admission =
  | { readonly kind: 'yes' }
  /** If `untilMs` is null, the hold ends with a command of an operator. */
  | { readonly kind: 'hold'; readonly why: string; readonly untilMs: number | null }
  | { readonly kind: 'stop'; readonly why: string }

export interface AdmissionFacts {
  readonly cluster: string
  readonly paused: boolean
  readonly cancel: Progress['cancelRequested']
  /** Names of the nodes that have failed in this rollout. */
  readonly failed: readonly string[]
}

export type AdmissionRule = (facts: AdmissionFacts, intent: Intent) => Admission

export const YES: Admission = { kind: 'yes' }
