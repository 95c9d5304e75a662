import type { MarkedNotice } from './notice.ts'
import type { Offer } from './offer.ts'

/** The annotations that noderoll wrote on a node (`noderoll.io/…`), parsed. */
export interface Marks {
  /** `noderoll.io/rollout-boot-id`: the boot id before the stop. Only a node that noderoll cordoned has it (CKS-15). */
  readonly bootId: string | null
  readonly attempt: AttemptMark | null
  readonly acting: ActingMark | null
  readonly failure: FailureMark | null
  readonly quarantine: QuarantineMark | null
  /** Keys of noderoll's annotations that cannot be parsed. noderoll does not change a node with such an annotation. */
  readonly unreadable: readonly string[]
}

/** `noderoll.io/attempt`: the rollout that changes the node, and the data to undo its changes. */
export interface AttemptMark {
  /** The rollout, in the same format as the holder of the Lease. */
  readonly rollout: string
  /** The workflow run whose activities may change the node. A workflow reset starts another run (CKS-24). */
  readonly run: string
  /** Identifies the batch. An outdated activity attempt finds a different token here and does not change the node. */
  readonly token: string
  readonly at: string
  /** The boot id before the rollout. Null if the machine was stopped and its Node reported no boot id. */
  readonly bootId: string | null
  readonly uid: string
  /** Former values of the labels and annotations that noderoll set. Null means that there was no former value. */
  readonly added: Added
  /** What the node offered before its change. */
  readonly before?: Offer | undefined
  /** True if the node had noderoll's annotations before this batch. An undo then leaves the node cordoned. */
  readonly foundMarked?: boolean | undefined
  /** The time of the first cordon, if an earlier attempt has left the node cordoned. */
  readonly outSince?: string | undefined
  /** The UIDs of the pods that an undo leaves on the node. */
  readonly staying?: readonly string[] | undefined
  /** Those among them that were Ready, and had the consent of their budget. */
  readonly stayingReady?: readonly string[] | undefined
}

export interface Added {
  readonly labels: Readonly<Record<string, string | null>>
  readonly annotations: Readonly<Record<string, string | null>>
}

/** `noderoll.io/acting`: noderoll writes this annotation right before its first change to the machine. */
export interface ActingMark {
  readonly act: string
  readonly at: string
  readonly rollout: string
  readonly token: string
}

/** `noderoll.io/quarantine`: the node stays cordoned until a rollout can drain it. */
export interface QuarantineMark {
  readonly reason: string
  readonly at: string
  readonly rollout: string
}

/** `noderoll.io/failure`: the step that failed on this node, and the state of the machine after the failure (K2). */
export interface FailureMark extends QuarantineMark {
  readonly step: string
  readonly machine: string
}

/** `noderoll.io/notice`: the notices that keep a node cordoned, and the data to undo the cordon. */
export interface NoticeMark {
  readonly notices: readonly MarkedNotice[]
  /** False if another client or a rollout had cordoned the node. */
  readonly ownsCordon: boolean
  readonly taints: readonly string[]
  readonly resources?: Offer['resources']
  readonly broken?: Offer['broken']
  readonly added: Added
}

/** `noderoll.io/evicting`: the pods that a drain may evict, by workload. Both are shortened with `keyOf`. */
export type Claims = Readonly<Record<string, readonly string[]>>

export const NO_MARKS: Marks = {
  bootId: null,
  attempt: null,
  acting: null,
  failure: null,
  quarantine: null,
  unreadable: [],
}

/** True if the node has any of noderoll's annotations, even one that cannot be parsed. */
export function isMarked(marks: Marks): boolean {
  const { unreadable, ...others } = marks
  return unreadable.length > 0 || Object.values(others).some((mark) => mark !== null)
}

/** Returns the boot id that noderoll recorded before it stopped the machine, or null. */
export function baselineBootId(marks: Marks): string | null {
  return marks.bootId ?? marks.attempt?.bootId ?? null
}
