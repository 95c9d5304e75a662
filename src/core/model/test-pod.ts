/** The field `verify.testPod`. */
export interface TestPodSettings {
  readonly image: string
  readonly namespace?: string | undefined
}

/** The names are stored, and `verify.mayLose` accepts them after `test-pod/`. */
export const POD_CHECKS = ['start', 'dns', 'pod', 'mtu', 'api', 'resolver', 'registry'] as const
export type PodCheck = (typeof POD_CHECKS)[number]

/** What a test pod has shown on one node. */
export interface NodeTest {
  readonly passed: readonly PodCheck[]
  /** Which checks are missing, and why. */
  readonly gap?: string | undefined
  /** Set if no pod has passed these checks, but an uncordon demands them. */
  readonly isAssumed?: true
}

export interface Probe {
  readonly check: PodCheck
  /** An address or a host name. Empty if the pod knows it. */
  readonly target: string
}

/**
 * - `waiting`: it has no report yet.
 * - `broken`: it has ended without one.
 * - `refused`: the API server does not let noderoll run it. `webhook` says if a call of one has failed, and how.
 */
export type TestPodState =
  | { readonly kind: 'reported'; readonly passed: readonly PodCheck[]; readonly failed: readonly PodCheck[] }
  | { readonly kind: 'waiting' | 'cannotPull' | 'broken'; readonly why: string; readonly isFull?: true }
  | { readonly kind: 'refused'; readonly why: string; readonly webhook?: 'down' | 'silent' | undefined }

export interface ClusterDns {
  readonly service: string | undefined
  /** The pods that have a node. Only a Ready pod has an `address`. */
  readonly pods: readonly {
    readonly node: string
    readonly address: string | undefined
    readonly ageSeconds: number
    /** Missing for 53. */
    readonly port?: number
  }[]
}

/** The nodes that a rollout with `verify.testPod` has verified. */
export interface TestedNodes {
  /** A test pod has run on so many, and has passed each check that counts. */
  readonly tested: number
  readonly untested: number
  /** The nodes without a test, or without some of its checks. `names` has the first few. */
  readonly gaps: readonly { readonly why: string; readonly count: number; readonly names: readonly string[] }[]
}
