import type { Gate } from './gate.ts'
import type { MaxUnavailable } from './pool.ts'

export interface Stage {
  /** Null means all remaining nodes of the pool. */
  readonly nodes: MaxUnavailable | null
  readonly soakSeconds: number
  readonly approval: { readonly timeoutSeconds: number | null } | null
  readonly ignoresWindows: boolean
  /** Set if noderoll must not drain a further node to give the changed nodes pods for their soak. */
  readonly movesNoPods?: true | undefined
}

export interface Window {
  /** The days on which the window opens. Monday is 1. */
  readonly days: readonly number[]
  /** Local time, such as `22:00`. */
  readonly start: string
  readonly seconds: number
  readonly timeZone: string
  /** Ranges of local dates, such as `2027-12-24`. Both ends are included. */
  readonly except: readonly { readonly first: string; readonly last: string }[]
}

export interface Hooks {
  readonly beforeDrain: string | null
  readonly afterVerify: string | null
  readonly timeoutSeconds: number
}

/** When the nodes of a rollout may begin (docs/steering.md). */
export interface SteeringPolicy {
  readonly stages: readonly Stage[]
  readonly stagesOfPools: Readonly<Record<string, readonly Stage[]>>
  readonly onSoakFailure: 'stop' | 'undo'
  readonly windows: readonly Window[]
  /** If set, noderoll uses this instead of the measured duration of a node. */
  readonly nodeSeconds: number | null
  readonly gates: readonly Gate[]
  readonly checkSeconds: number
  readonly hooks: Hooks | null
}

export const NO_STEERING: SteeringPolicy = {
  stages: [],
  stagesOfPools: {},
  onSoakFailure: 'stop',
  windows: [],
  nodeSeconds: null,
  gates: [],
  checkSeconds: 60,
  hooks: null,
}
