import type { FailureType } from '../api/failures.ts'
import type { RolloutResult } from '../api/results.ts'
import type { Remedy } from '../core/findings/remedy.ts'
import type { Problem } from '../core/model/problem.ts'

/**
 * - `usage`: the settings, options or files are not valid.
 * - `invalidSpec`: the spec has mistakes. Nothing was changed.
 * - `busy`: another rollout of the cluster is running.
 * - `refused`: noderoll cannot apply the settings or the request, or has no permission. Nothing was changed.
 * - `notFound`: the rollout does not exist or has ended.
 * - `unreachable`: if `type` is null, Temporal did not respond. Otherwise, the workers could not reach the cluster, and
 *   nothing was changed. A retry may succeed.
 * - `denied`: Temporal refused the namespace, the key or the certificate.
 * - `serverError`: Temporal returned an error that does not show the state of the rollout.
 * - `noWorker`: Temporal responded, but no worker polls the task queue.
 * - `failed`: the rollout failed or was terminated.
 * - `cancelled`: the workflow was cancelled in Temporal itself, not with noderoll's signal `cancel`.
 */
export type ErrorKind =
  | 'usage'
  | 'invalidSpec'
  | 'busy'
  | 'refused'
  | 'notFound'
  | 'unreachable'
  | 'denied'
  | 'serverError'
  | 'noWorker'
  | 'failed'
  | 'cancelled'

interface ErrorDetails {
  readonly problems?: readonly Problem[]
  readonly type?: FailureType
  readonly result?: RolloutResult
  readonly remedies?: readonly Remedy[] | undefined
  readonly cause?: unknown
}

/** Thrown by every client method that fails. The message describes what failed, why, and what to do. */
export class NoderollError extends Error {
  readonly kind: ErrorKind
  /** All mistakes in the spec or the settings. Empty for other errors. */
  readonly problems: readonly Problem[]
  /** The failure type of a rollout that failed or was refused; null for other errors. */
  readonly type: FailureType | null
  /** The partial result of a failed rollout. Null if the rollout failed before its first batch. */
  readonly result: RolloutResult | null
  /** The ways out, the safest first. Empty if only the message has advice. */
  readonly remedies: readonly Remedy[]

  constructor(kind: ErrorKind, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause })
    this.name = 'NoderollError'
    this.kind = kind
    this.problems = details.problems ?? []
    this.type = details.type ?? null
    this.result = details.result ?? null
    this.remedies = details.remedies ?? []
  }
}

/** Error kinds for workflows that failed before they changed a node. All other failures get the kind `failed`. */
export const KIND_OF_FAILURE: { readonly [type in FailureType]?: ErrorKind } = {
  InvalidSpec: 'invalidSpec',
  SettingsRefused: 'refused',
  NotAllowed: 'refused',
  ClusterBusy: 'busy',
  Unreachable: 'unreachable',
}
