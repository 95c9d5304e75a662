/** Identifies a workload, in the form that messages use: `Deployment shop/web`. */
export type WorkloadId = string

export interface Replicas {
  readonly ready: number
  readonly wanted: number
}

/** The state of a workload at one moment. Older noderoll versions do not set the optional fields. */
export interface WorkloadState extends Replicas {
  readonly revision: string
  readonly atMs: number
  /** The template of the pods that the rollout was about to evict. */
  readonly template?: string | undefined
  /** The node of a single replica. */
  readonly node?: string | undefined
  /** Only version 0.5.0 sets these two fields, and its workers need them. */
  readonly brokenAt?: readonly string[] | undefined
  readonly cameLater?: true | undefined
}

/** A workload as it was before the rollout disturbed it. */
export interface Disturbed extends WorkloadState {
  readonly id: WorkloadId
  /** Only from version 0.5.0: a worse state that the change has not caused. */
  readonly excused?: WorkloadState | undefined
}
