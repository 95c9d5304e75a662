import type { Remedy } from '../findings/remedy.ts'
import type { BatchNode } from './batch.ts'
import type { OtherCause } from './other-cause.ts'

export interface Approval {
  readonly stage: string
  /** The name that the operator gave. noderoll does not authenticate it. */
  readonly by: string
  readonly at: string
}

export interface PoolPosition {
  /** Index of the current stage. */
  readonly index: number
  /** How many nodes of this stage are done. */
  readonly done: number
  /** How many of these a soak has covered. */
  readonly soaked: number
  /** The size of the pool when its first node was chosen. */
  readonly machines: number
  readonly isApproved: boolean
  readonly lastSoak?: PassedSoak | undefined
}

/** What a check has seen on the changed nodes. Each list has only the first names. */
export interface Observed {
  readonly nodes: readonly string[]
  readonly nodeCount: number
  /** The Ready pods, except static pods and those of DaemonSets. */
  readonly pods: number
  readonly workloads: readonly string[]
  readonly workloadCount: number
  /** Names the pods that have restarted repeatedly. */
  readonly restarts?: string | undefined
}

/** The evidence for the approval of the next stage. */
export interface PassedSoak extends Observed {
  /** Index of its stage. */
  readonly stage: number
  readonly seconds: number
  readonly gates: readonly string[]
  /** True if its nodes are workers, and no pod ran there. */
  readonly wasEmpty: boolean
}

export interface Soak {
  readonly pool: string
  /** How long the soak must still be observed after its last check. */
  readonly leftMs: number
  /** Null before the first check. */
  readonly checkedAtMs: number | null
  /** What the last check could not find out. */
  readonly unknown: readonly string[]
  /** Since when no check has had a clear result. */
  readonly unknownSinceMs?: number
  /** The workloads that lack pods because of the rollout. */
  readonly harmed: readonly (Harm & { readonly sinceMs: number })[]
  /** True if a check has seen the pod of a workload on a changed node. */
  readonly sawPods: boolean
  /** From the check with the most pods. */
  readonly observed?: Observed | undefined
  /** Set until the changed nodes have pods, or cannot get any. The time of the soak counts only afterwards. */
  readonly donors?: { readonly tried: readonly string[]; readonly next: BatchNode | null }
  /** Only in a move: the workloads that have lacked a pod since the first check. Its time counts only afterwards. */
  readonly arriving?: readonly string[]
  readonly failure: string | null
}

export type Span = readonly [opensMs: number, closesMs: number]

/** The times at which a window is open, in order and without overlaps. */
export interface Calendar {
  readonly spans: readonly Span[]
  readonly readAtMs: number
}

export interface GateReading {
  readonly name: string
  readonly verdict: 'pass' | 'fail' | 'unknown'
  readonly why: string
  /** Set if a soak gives the gate as much time as a workload, because it can be false in normal operation. */
  readonly mayRecover?: true
}

export interface WatchedGate extends GateReading {
  /** The whole gate as a text. A retry can have another gate with the same name. */
  readonly key: string
  /** From this time on, a true reading passes. Null if the latest reading was not true. */
  readonly settlesAtMs: number | null
  readonly passes: boolean
  /** True if the gate has passed since the last node returned, whatever it says now. */
  readonly hasRecovered: boolean
}

/** What a rollout remembers about its gates on objects. */
export interface ObjectWatch {
  /** True once a node has returned, in this rollout or in an earlier attempt at its change. */
  readonly isDisturbed: boolean
  readonly returnedAtMs: number | null
  /** The latest readings since then. */
  readonly readings: readonly WatchedGate[]
  /** From this time on, a decision needs a new reading. */
  readonly dueMs: number
  /** The names of the gates that have been true in this rollout. */
  readonly wereTrue: readonly string[]
  /** What the latest choice has found. A `recovery` does not wait for the gates, and the `end` does. */
  readonly next: 'recovery' | 'end' | 'other'
  /** The same for the latest nodes that got a slot. */
  readonly rolling: ObjectWatch['next']
}

/** What the rules of the admission remember. It survives a continue-as-new. */
export interface SteeringState {
  /** The pool whose next node wants to begin. Null if noderoll must choose first. */
  readonly nextPool: string | null
  /** What the current stage of that pool will do. */
  readonly next?: { readonly names: readonly string[]; readonly count: number; readonly change: string } | undefined
  /** The pool of the latest nodes that got a slot. */
  readonly rollingPool: string | null
  readonly pools: Readonly<Record<string, PoolPosition>>
  /** Ids of the machines that an earlier rollout began in the current stages. They count when they are done. */
  readonly unfinished: readonly string[]
  /** True once a node runs with the change, so that the change can be the cause of a failing gate. */
  readonly hasChanged: boolean
  readonly soak: Soak | null
  readonly question: { readonly pool: string; readonly stage: string; readonly untilMs: number | null } | null
  readonly approvals: readonly Approval[]
  readonly calendar: Calendar | null
  /** The duration of a node in earlier rollouts, by pool. */
  readonly recordedSeconds: Readonly<Record<string, number>>
  /** The durations of the latest nodes of this rollout, by pool. */
  readonly measuredSeconds: Readonly<Record<string, readonly number[]>>
  readonly gates: readonly GateReading[]
  /** From this time on, the next node needs a new reading of the gates. */
  readonly gatesDueMs: number
  /** Missing until the rollout has something to remember. */
  readonly objects?: ObjectWatch
  /** The gates whose failure a person has accepted. They do not count until they have passed once. */
  readonly waivedGates: readonly string[]
}

export const START_STATE: SteeringState = {
  nextPool: null,
  rollingPool: null,
  pools: {},
  unfinished: [],
  hasChanged: false,
  soak: null,
  question: null,
  approvals: [],
  calendar: null,
  recordedSeconds: {},
  measuredSeconds: {},
  gates: [],
  gatesDueMs: 0,
  waivedGates: [],
}

/** A finding of a soak that may pass by itself. It fails the soak after `workloads.timeout`. */
export interface Harm {
  readonly id: string
  readonly why: string
  /** Set for a workload whose pods fail on a changed node. */
  readonly failsOnChanged?: true
  readonly doubt?: OtherCause | undefined
  readonly remedies?: readonly Remedy[]
}
